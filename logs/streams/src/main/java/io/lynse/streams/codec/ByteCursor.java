package io.lynse.streams.codec;

import io.lynse.wire.Varints;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Reads what a {@link ByteSink} wrote. The caller has verified the checksum of the bytes. */
public final class ByteCursor {
    static final VarHandle INTS =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] bytes;
    private int position;

    public ByteCursor(byte[] bytes, int position) {
        this.bytes = bytes;
        this.position = position;
    }

    public byte[] array() {
        return bytes;
    }

    public int position() {
        return position;
    }

    /** Returns the position before the skipped bytes. */
    public int skip(int length) {
        int start = position;
        position += length;
        return start;
    }

    public int readByte() {
        return bytes[position++] & 0xFF;
    }

    public int readInt() {
        return (int) INTS.get(bytes, skip(Integer.BYTES));
    }

    public long readLong() {
        return (long) LONGS.get(bytes, skip(Long.BYTES));
    }

    public int readVarint() {
        return (int) readVarlong();
    }

    public long readVarlong() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = bytes[position++];
            value |= (next & 0x7FL) << shift;
            if (next >= 0) return value;
        }
    }

    public long readSigned() {
        return Varints.unzigzag(readVarlong());
    }
}
