package io.lynse.query.extract;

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
    private static final @Nullable CachedName[] SLOTS = new CachedName[1 << SLOT_BITS];

    @SuppressWarnings("ArrayRecordComponent") // never compared or exposed
    private record CachedName(byte[] bytes, String name) {}

    private FieldNameCache() {}

    static String get(byte[] bytes, int offset, int length) {
        if (length > CACHED_BYTES_MAX)
            return new String(bytes, offset, length, StandardCharsets.UTF_8);
        int end = offset + length;
        int hash = 0;
        for (int i = offset; i < end; i++) hash = 31 * hash + bytes[i];
        int slot = (hash * 0x9E3779B9) >>> (Integer.SIZE - SLOT_BITS);
        CachedName cached = SLOTS[slot];
        if (cached != null
                && Arrays.equals(cached.bytes, 0, cached.bytes.length, bytes, offset, end))
            return cached.name;
        var name = new String(bytes, offset, length, StandardCharsets.UTF_8);
        SLOTS[slot] = new CachedName(Arrays.copyOfRange(bytes, offset, end), name);
        return name;
    }
}
