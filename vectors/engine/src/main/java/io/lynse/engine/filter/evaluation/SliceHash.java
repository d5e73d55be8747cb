package io.lynse.engine.filter.evaluation;

import io.lynse.model.filter.UuidSpellings;
import io.lynse.model.row.RowId;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The hash of an id for {@code IN_SLICE}: SipHash-2-4 (Aumasson and Bernstein) with a key of zeros.
 * Qdrant's clients compute the same hash, and log entries depend on it, so it must not change.
 */
final class SliceHash {
    /** The form in which the Qdrant API stores an integer id from 2^63 on. */
    private static final Pattern LARGE_NUMBER = Pattern.compile("#[0-9]{20}");

    private long v0 = 0x736f6d6570736575L;
    private long v1 = 0x646f72616e646f6dL;
    private long v2 = 0x6c7967656e657261L;
    private long v3 = 0x7465646279746573L;

    private SliceHash() {}

    /** Returns an unsigned number. */
    static long of(RowId id) {
        byte[] message =
                switch (id) {
                    case RowId.IntId(long value) -> littleEndian(value);
                    case RowId.TextId(String text) -> bytes(text);
                };
        return new SliceHash().hash(message);
    }

    private static byte[] bytes(String id) {
        if (id.equals(UuidSpellings.canonical(id)))
            return HexFormat.of().parseHex(id.replace("-", ""));
        if (id.charAt(0) == '#' && LARGE_NUMBER.matcher(id).matches()) {
            var number = new BigInteger(id.substring(1));
            if (number.bitLength() == Long.SIZE) return littleEndian(number.longValue());
        }
        return id.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] littleEndian(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(Long.reverseBytes(value)).array();
    }

    private long hash(byte[] message) {
        byte[] padded = Arrays.copyOf(message, (message.length / Long.BYTES + 1) * Long.BYTES);
        padded[padded.length - 1] = (byte) message.length;
        ByteBuffer words = ByteBuffer.wrap(padded).order(ByteOrder.LITTLE_ENDIAN);
        while (words.hasRemaining()) {
            long word = words.getLong();
            v3 ^= word;
            mix(2);
            v0 ^= word;
        }
        v2 ^= 0xff;
        mix(4);
        return v0 ^ v1 ^ v2 ^ v3;
    }

    private void mix(int rounds) {
        for (int round = 0; round < rounds; round++) {
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32);
            v2 += v1;
            v0 += v3;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 = Long.rotateLeft(v2, 32);
        }
    }
}
