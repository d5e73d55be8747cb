package io.lynse.cli.adopt;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.lynse.model.Checksums;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Locale;

/**
 * A multiset of strings that uses no heap. It is a hash table with linear probing in a mapped
 * temporary file, which disappears with the process. Not thread-safe.
 *
 * <p>A slot has three longs: 128 bits of the string's SHA-256, and a state. The state is 0 in a
 * free slot. Otherwise it is four times the count, plus {@link #USED} and possibly {@link #TAKEN}.
 */
final class HashCounts implements AutoCloseable {
    private static final int SLOT_LONGS = 3;
    private static final long INITIAL_SLOTS = 1 << 10;
    private static final long USED = 1;
    private static final long TAKEN = 2;
    private static final long ONE = 4;

    private final MessageDigest sha256 = Checksums.sha256();
    private Arena arena = Arena.ofConfined();
    private long slots = INITIAL_SLOTS;
    private MemorySegment table = allocate(INITIAL_SLOTS, arena);
    private long usedSlots;
    private long surplus;

    /** Adds one occurrence. No occurrence may be added after the first {@link #take}. */
    void add(String item) {
        if (4 * usedSlots >= 3 * slots) grow();
        ByteBuffer hash = hash(item);
        long slot = find(hash.getLong(0), hash.getLong(8));
        long state = table.getAtIndex(JAVA_LONG, slot + 2);
        if (state == 0) usedSlots++;
        put(slot, hash.getLong(0), hash.getLong(8), (state | USED) + ONE);
    }

    /** Removes one occurrence, and returns whether there was one. */
    boolean take(String item) {
        ByteBuffer hash = hash(item);
        long slot = find(hash.getLong(0), hash.getLong(8));
        long state = table.getAtIndex(JAVA_LONG, slot + 2);
        if (state < ONE) return false;
        if ((state & TAKEN) == 0) surplus += state / ONE;
        surplus--;
        table.setAtIndex(JAVA_LONG, slot + 2, (state | TAKEN) - ONE);
        return true;
    }

    /** Returns the number of remaining occurrences of the strings that were taken at least once. */
    long surplus() {
        return surplus;
    }

    @Override
    public void close() {
        arena.close();
    }

    private ByteBuffer hash(String item) {
        return ByteBuffer.wrap(sha256.digest(item.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the index of the first long of the hash's slot, or of the free slot for it. */
    private long find(long high, long low) {
        for (long probe = high; ; probe++) {
            long slot = (probe & (slots - 1)) * SLOT_LONGS;
            if (table.getAtIndex(JAVA_LONG, slot + 2) == 0
                    || (table.getAtIndex(JAVA_LONG, slot) == high
                            && table.getAtIndex(JAVA_LONG, slot + 1) == low)) {
                return slot;
            }
        }
    }

    private void put(long slot, long high, long low, long state) {
        table.setAtIndex(JAVA_LONG, slot, high);
        table.setAtIndex(JAVA_LONG, slot + 1, low);
        table.setAtIndex(JAVA_LONG, slot + 2, state);
    }

    @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
    private void grow() {
        MemorySegment old = table;
        try (Arena _ = arena) {
            arena = Arena.ofConfined();
            slots *= 2;
            table = allocate(slots, arena);
            for (long slot = 0; slot < slots / 2 * SLOT_LONGS; slot += SLOT_LONGS) {
                long high = old.getAtIndex(JAVA_LONG, slot);
                long low = old.getAtIndex(JAVA_LONG, slot + 1);
                long state = old.getAtIndex(JAVA_LONG, slot + 2);
                if (state != 0) put(find(high, low), high, low, state);
            }
        }
    }

    private static MemorySegment allocate(long slots, Arena arena) {
        long bytes = slots * SLOT_LONGS * Long.BYTES;
        try {
            Path path = Files.createTempFile("lynse-adopt-", ".tmp");
            try (var file =
                    FileChannel.open(
                            path,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE)) {
                // In a sparse file, a full disk would fail a memory access instead of this call.
                var zeros = ByteBuffer.allocate(1 << 16);
                while (file.position() < bytes) file.write(zeros.clear());
                return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
            }
        } catch (IOException failure) {
            throw new AdoptionFailedException(
                    String.format(
                            Locale.ROOT,
                            "cannot write a temporary file of %,d bytes: %s. Choose another"
                                + " directory with LYNSE_JAVA_OPTS=-Djava.io.tmpdir=DIR, and run"
                                + " the command again.",
                            bytes,
                            failure));
        }
    }
}
