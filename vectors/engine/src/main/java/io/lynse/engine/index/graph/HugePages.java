package io.lynse.engine.index.graph;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import org.apache.lucene.util.Constants;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Allocates off-heap memory in transparent huge pages if Linux offers them. A graph search reads
 * rows at random, so with 4 KiB pages almost every row misses the TLB.
 */
final class HugePages {

    private static final long PAGE_BYTES = 2 << 20;

    // Linux's constants on x86-64 and ARM.
    private static final int PROT_READ_WRITE = 0x3;
    private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
    private static final long MAP_FAILED = -1;
    private static final int MADV_HUGEPAGE = 14;

    private static final boolean AVAILABLE =
            Constants.LINUX
                    && Constants.JRE_IS_64BIT
                    && HugePages.class.getModule().isNativeAccessEnabled();

    private HugePages() {}

    /**
     * Returns zeroed memory. An arena would first zero it in small pages, which takes longer than
     * reading its contents from an SSD.
     *
     * @param alignment at most 4,096
     */
    @SuppressWarnings("restricted") // Only called if native access is enabled.
    static MemorySegment allocate(Arena arena, long bytes, long alignment) {
        long address = AVAILABLE && bytes >= PAGE_BYTES ? Libc.map(bytes) : MAP_FAILED;
        if (address == MAP_FAILED) return arena.allocate(bytes, alignment);
        try {
            return MemorySegment.ofAddress(address)
                    .reinterpret(bytes, arena, _ -> Libc.unmap(address, bytes));
        } catch (RuntimeException closedArena) {
            Libc.unmap(address, bytes);
            throw closedArena;
        }
    }

    /** The functions are linked at their first use. */
    private static final class Libc {

        private static final MethodHandle MMAP =
                link(
                        "mmap", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT,
                        JAVA_LONG);
        private static final MethodHandle MADVISE =
                link("madvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
        private static final MethodHandle MUNMAP = link("munmap", JAVA_INT, JAVA_LONG, JAVA_LONG);

        /** Returns the address, or {@link #MAP_FAILED}. */
        static long map(long bytes) {
            try {
                long address =
                        (long)
                                MMAP.invokeExact(
                                        0L, bytes, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0L);
                if (address != MAP_FAILED) {
                    // If the kernel has no huge pages, the memory keeps small ones.
                    int _ = (int) MADVISE.invokeExact(address, bytes, MADV_HUGEPAGE);
                }
                return address;
            } catch (Throwable failure) {
                throw new IllegalStateException("failed to call mmap or madvise", failure);
            }
        }

        static void unmap(long address, long bytes) {
            try {
                int _ = (int) MUNMAP.invokeExact(address, bytes);
            } catch (Throwable failure) {
                throw new IllegalStateException("failed to call munmap", failure);
            }
        }

        @SuppressWarnings("restricted") // Only called if native access is enabled.
        private static MethodHandle link(
                String name, MemoryLayout result, MemoryLayout... arguments) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name),
                    FunctionDescriptor.of(result, arguments));
        }
    }
}
