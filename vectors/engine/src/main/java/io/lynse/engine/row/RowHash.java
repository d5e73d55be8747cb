package io.lynse.engine.row;

import io.lynse.model.attachment.EncodedAttachments;

import org.apache.lucene.util.BytesRef;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A non-cryptographic 64-bit hash of a row's id, vector, fields and attachments, excluding its
 * tombstone. It is stored with the row so that a scrub can detect corruption, and members compare
 * checksums built from it. It is the same on every machine. The mixing step is fxhash with a final
 * shift, and four lanes keep the multiplier busy.
 */
public final class RowHash {

    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private RowHash() {}

    public static long of(BytesRef key, float[] vector, BytesRef fields) {
        return mix(mix(of(vector), bytes(key)), bytes(fields));
    }

    /**
     * Adds a row's attachments to its hash. The hash of a row without attachments is unchanged.
     *
     * @param row the hash of the row's id, vector and fields
     */
    public static long withAttachments(long row, EncodedAttachments attachments) {
        if (attachments.isEmpty()) return row;
        // The header of a multivector has the checksum of its content.
        EncodedAttachments hashed = attachments.withoutContents();
        var encoded = new BytesRef(hashed.array(), hashed.offset(), hashed.length());
        return mix(row, bytes(encoded));
    }

    /**
     * Returns a hash of the row's complete state, which is its contribution to the checksum that
     * members compare.
     *
     * @param row the result of {@link #of}
     */
    public static long ofState(long row, long stampClock, int stampPlace, boolean tombstoned) {
        return mix(mix(mix(row, stampClock), stampPlace), tombstoned ? 1 : 0);
    }

    private static long of(float[] vector) {
        long a = 1;
        long b = 2;
        long c = 3;
        long d = 4;
        int i = 0;
        for (; i + 8 <= vector.length; i += 8) {
            a = mix(a, pair(vector, i));
            b = mix(b, pair(vector, i + 2));
            c = mix(c, pair(vector, i + 4));
            d = mix(d, pair(vector, i + 6));
        }
        for (; i < vector.length; i++) a = mix(a, Float.floatToRawIntBits(vector[i]));
        return mix(mix(a, b), mix(c, d));
    }

    private static long bytes(BytesRef bytes) {
        long hash = bytes.length;
        int offset = bytes.offset;
        int end = bytes.offset + bytes.length;
        for (; offset + Long.BYTES <= end; offset += Long.BYTES) {
            hash = mix(hash, (long) LONGS.get(bytes.bytes, offset));
        }
        for (; offset < end; offset++) hash = mix(hash, bytes.bytes[offset]);
        return hash;
    }

    private static long pair(float[] vector, int i) {
        return Float.floatToRawIntBits(vector[i]) & 0xFFFF_FFFFL
                | (long) Float.floatToRawIntBits(vector[i + 1]) << 32;
    }

    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) * MULTIPLIER;
        return mixed ^ mixed >>> 29;
    }
}
