package io.lynse.engine.index.graph;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import org.apache.lucene.util.Constants;
import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Allocates off-heap memory in transparent huge pages if Linux offers them. A graph search reads
 * rows at random, so with 4 KiB pages almost every row misses the TLB.
 */
final class HugePages {

    private static final long PAGE_BYTES = 2 << 20;
    private static final int MADV_DONTNEED = 4;
    private static final int MADV_HUGEPAGE = 14;
    private static final @Nullable MethodHandle MADVISE = findMadvise();

    private HugePages() {}

    /** Returns zeroed memory. */
    static MemorySegment allocate(Arena arena, long bytes, long alignment) {
        MemorySegment memory = arena.allocate(bytes, alignment);
        long start = Math.ceilDiv(memory.address(), PAGE_BYTES) * PAGE_BYTES;
        long length = (memory.address() + bytes - start) / PAGE_BYTES * PAGE_BYTES;
        // Zeroing has mapped small pages. Dropping them lets the first write map huge ones.
        if (length > 0 && advise(start, length, MADV_HUGEPAGE))
            advise(start, length, MADV_DONTNEED);
        return memory;
    }

    private static boolean advise(long address, long length, int advice) {
        if (MADVISE == null) return false;
        try {
            return (int) MADVISE.invokeExact(address, length, advice) == 0;
        } catch (Throwable failure) {
            throw new IllegalStateException("failed to call madvise", failure);
        }
    }

    @SuppressWarnings("restricted") // The call is linked only if native access is enabled.
    private static @Nullable MethodHandle findMadvise() {
        boolean allowed = HugePages.class.getModule().isNativeAccessEnabled();
        if (!Constants.LINUX || !Constants.JRE_IS_64BIT || !allowed) return null;
        Linker linker = Linker.nativeLinker();
        var signature = FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
        return linker.defaultLookup()
                .find("madvise")
                .map(function -> linker.downcallHandle(function, signature))
                .orElse(null);
    }
}
