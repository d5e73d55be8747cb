package io.lynse.http.codec;

import org.jspecify.annotations.Nullable;

import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Writes little-endian numbers and blocks of bytes. */
public final class BinaryOut extends ResponseBuffer {

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle FLOAT =
            MethodHandles.byteArrayViewVarHandle(float[].class, ByteOrder.LITTLE_ENDIAN);

    /**
     * Creates a writer.
     *
     * @param expected the estimated size in bytes
     * @param out the stream to which a large response is flushed while it is written, or null to
     *     keep all bytes
     */
    public BinaryOut(int expected, @Nullable OutputStream out) {
        super(expected, out);
    }

    BinaryOut u32(int value) {
        ensureCapacity(Integer.BYTES);
        INT.set(bytes, size, value);
        size += Integer.BYTES;
        return this;
    }

    BinaryOut u64(long value) {
        ensureCapacity(Long.BYTES);
        LONG.set(bytes, size, value);
        size += Long.BYTES;
        return this;
    }

    BinaryOut floats(float[] values) {
        ensureCapacity(values.length * Float.BYTES);
        for (float value : values) {
            FLOAT.set(bytes, size, value);
            size += Float.BYTES;
        }
        return this;
    }

    /** Writes a u32 length followed by the bytes. */
    BinaryOut block(byte[] block) {
        u32(block.length).ensureCapacity(block.length);
        System.arraycopy(block, 0, bytes, size, block.length);
        size += block.length;
        return this;
    }
}
