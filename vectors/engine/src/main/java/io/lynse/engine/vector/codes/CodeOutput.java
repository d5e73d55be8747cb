package io.lynse.engine.vector.codes;

import org.apache.lucene.store.IndexOutput;

import java.io.IOException;

/**
 * Writes the file of a code index. Numbers are little-endian, and an array begins with its length
 * as an int32.
 */
public record CodeOutput(IndexOutput out) {

    public void writeInt(int value) throws IOException {
        out.writeInt(value);
    }

    public void writeFloat(float value) throws IOException {
        out.writeInt(Float.floatToRawIntBits(value));
    }

    public void writeInts(int[] values) throws IOException {
        writeInt(values.length);
        for (int value : values) writeInt(value);
    }

    public void writeFloats(float[] values) throws IOException {
        writeInt(values.length);
        for (float value : values) writeFloat(value);
    }

    /** Starts the bytes that {@link CodeInput#readAligned} returns. */
    void align() throws IOException {
        out.alignFilePointer(CodeInput.ALIGNMENT);
    }
}
