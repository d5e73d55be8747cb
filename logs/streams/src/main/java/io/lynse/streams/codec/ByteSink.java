package io.lynse.streams.codec;

import io.lynse.wire.Varints;

import java.util.Arrays;

/** A growing byte array. Numbers are little-endian, and varints are unsigned LEB128. */
public final class ByteSink {
    private byte[] bytes = new byte[16];
    private int size;

    /** Returns the backing array, which the next write may replace. */
    public byte[] array() {
        return bytes;
    }

    public int size() {
        return size;
    }

    public void truncate(int newSize) {
        size = newSize;
    }

    /** Appends {@code length} undefined bytes, and returns the offset of the first. */
    public int extend(int length) {
        int start = size;
        size = Math.addExact(start, length);
        if (size > bytes.length) bytes = Arrays.copyOf(bytes, Math.max(size, 2 * bytes.length));
        return start;
    }

    public void writeByte(int value) {
        if (size == bytes.length) bytes = Arrays.copyOf(bytes, 2 * size);
        bytes[size++] = (byte) value;
    }

    public void writeInt(int value) {
        int at = extend(Integer.BYTES);
        ByteCursor.INTS.set(bytes, at, value);
    }

    public void writeLong(long value) {
        int at = extend(Long.BYTES);
        ByteCursor.LONGS.set(bytes, at, value);
    }

    public void writeVarint(long value) {
        int at = extend(Varints.BYTES_MAX);
        size = Varints.write(bytes, at, value);
    }

    /** Writes a signed number as a zigzag varint. */
    public void writeSigned(long value) {
        writeVarint(Varints.zigzag(value));
    }

    public void write(byte[] source, int offset, int length) {
        int at = extend(length);
        System.arraycopy(source, offset, bytes, at, length);
    }
}
