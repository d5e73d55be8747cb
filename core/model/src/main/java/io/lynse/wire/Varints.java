package io.lynse.wire;

/**
 * Unsigned LEB128: seven bits per byte, lowest first, with the high bit set in all but the last
 * byte. Each format reads with its own cursor, because the formats differ in how far they trust
 * their input, and a shared method could not return both a value and a position without allocating.
 */
public final class Varints {

    public static final int BYTES_MAX = 10;

    private Varints() {}

    /** Writes a value, and returns the offset after it. The array must have room for the value. */
    public static int write(byte[] bytes, int offset, long value) {
        int at = offset;
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) bytes[at++] = (byte) (rest | 0x80);
        bytes[at] = (byte) rest;
        return at + 1;
    }

    /** Maps 0, -1, 1, -2 to 0, 1, 2, 3, so that a small negative number has a short varint. */
    public static long zigzag(long signed) {
        return (signed << 1) ^ (signed >> 63);
    }

    /** Reverses {@link #zigzag}. */
    public static long unzigzag(long zigzag) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }
}
