package io.lynse.events.extract;

import io.lynse.events.model.ByteWords;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A direct-mapped cache from the bytes of a field name to its string, which saves an allocation and
 * a string hash per field. Threads share it without locks: entries are immutable, so a race causes
 * only a miss.
 */
final class FieldNameCache {
    private static final int SLOT_BITS = 12;
    private static final int CACHED_BYTES_MAX = 64;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final @Nullable CachedName[] SLOTS = new CachedName[1 << SLOT_BITS];

    /** The first and the last eight bytes identify a name of up to 16 bytes. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or exposed
    private record CachedName(long head, long tail, byte[] bytes, String name) {}

    private FieldNameCache() {}

    static String get(byte[] bytes, int offset, int length) {
        if (length == 0 || length > CACHED_BYTES_MAX || offset > bytes.length - Long.BYTES)
            return new String(bytes, offset, length, StandardCharsets.UTF_8);
        int end = offset + length;
        long head = ByteWords.get(bytes, offset) << (Byte.SIZE * Math.max(0, Long.BYTES - length));
        long tail = length > Long.BYTES ? ByteWords.get(bytes, end - Long.BYTES) : 0;
        long hash = (head * MULTIPLIER + tail + length) * MULTIPLIER;
        for (int at = offset + Long.BYTES; at < end - Long.BYTES; at += Long.BYTES)
            hash = (hash + ByteWords.get(bytes, at)) * MULTIPLIER;
        int slot = (int) (hash >>> (Long.SIZE - SLOT_BITS));
        CachedName cached = SLOTS[slot];
        if (cached != null
                && cached.head == head
                && cached.tail == tail
                && cached.bytes.length == length
                && (length <= 2 * Long.BYTES
                        || Arrays.equals(cached.bytes, 0, length, bytes, offset, end)))
            return cached.name;
        var name = new String(bytes, offset, length, StandardCharsets.UTF_8);
        SLOTS[slot] = new CachedName(head, tail, Arrays.copyOfRange(bytes, offset, end), name);
        return name;
    }
}
