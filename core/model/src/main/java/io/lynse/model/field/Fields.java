package io.lynse.model.field;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;

/**
 * The metadata fields of one row. The typed JSON values are stored as an LDBF1 object (LynseDB's
 * binary field encoding; see docs/reference/http-api.md) and decoded only on demand. If a name
 * occurs twice, the last value wins.
 */
public final class Fields {

    /** The size of the pair count that starts an object. An empty object has nothing else. */
    private static final int PAIR_COUNT_BYTES = Integer.BYTES;

    public static final Fields EMPTY = new Fields(new byte[PAIR_COUNT_BYTES]);

    private final byte[] encoded;

    private Fields(byte[] encoded) {
        this.encoded = encoded;
    }

    /**
     * Validates and wraps an LDBF1 object.
     *
     * @throws FieldFormatException if the bytes are not exactly one object
     */
    public static Fields checked(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        FieldReader.skipObject(in);
        if (in.hasRemaining()) throw new FieldFormatException(in.remaining() + " bytes left over");
        return new Fields(encoded);
    }

    /**
     * Wraps bytes from {@link #encoded()} without validation. They may have passed through the log
     * or the disk.
     */
    public static Fields trusted(byte[] encoded) {
        return encoded.length == PAIR_COUNT_BYTES ? EMPTY : new Fields(encoded);
    }

    /**
     * Encodes the given values.
     *
     * @param values each is null, a Boolean, Integer, Long, BigInteger of up to 64 unsigned bits,
     *     Float, Double or String, or a List or Map of these
     * @throws FieldFormatException if a value has another type or is not finite
     */
    public static Fields of(Map<String, ? extends @Nullable Object> values) {
        if (values.isEmpty()) return EMPTY;
        var out = new FieldWriter();
        out.object(values);
        return new Fields(out.toBytes());
    }

    public boolean isEmpty() {
        return encoded.length == PAIR_COUNT_BYTES;
    }

    /** Returns the LDBF1 object. The array is shared and must not be modified. */
    public byte[] encoded() {
        return encoded;
    }

    /**
     * Returns the values by name, in order of first occurrence. The types are those that {@link
     * #of} accepts, with integers as Long or BigInteger.
     */
    public Map<String, @Nullable Object> toMap() {
        return FieldReader.object(ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Fields that && Arrays.equals(encoded, that.encoded);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encoded);
    }

    @Override
    public String toString() {
        return toMap().toString();
    }
}
