package io.lynse.engine.vector.codes;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/** Reads what a {@link CodeOutput} has written, from a verified file. Not thread-safe. */
public final class CodeInput {

    /** The size of a cache line. */
    static final int ALIGNMENT = 64;

    static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfInt INT =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final MemorySegment file;
    private long position;

    public CodeInput(MemorySegment file) {
        this.file = file;
    }

    public int readInt() {
        return next(Integer.BYTES).get(INT, 0);
    }

    public float readFloat() {
        return Float.intBitsToFloat(readInt());
    }

    public int[] readInts() {
        return next((long) readInt() * Integer.BYTES).toArray(INT);
    }

    public float[] readFloats() {
        return next((long) readInt() * Float.BYTES).toArray(FLOAT);
    }

    long[] readLongs(int count) {
        return next((long) count * Long.BYTES).toArray(LONG);
    }

    /** Returns a part of the file without copying it. */
    MemorySegment readAligned(long bytes) {
        position = Math.ceilDiv(position, ALIGNMENT) * ALIGNMENT;
        return next(bytes);
    }

    private MemorySegment next(long bytes) {
        position += bytes;
        return file.asSlice(position - bytes, bytes);
    }
}
