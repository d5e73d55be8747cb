package io.lynse.engine.vector.codes;

import java.lang.foreign.MemorySegment;

/** Encodes rotated vectors whose components have a variance of 1. Thread-safe. */
interface Quantizer {

    /** Computes the inner products of one query with the decoded rows of a block. */
    interface BlockProducts {
        /** Stores one result per row of the block, in the units of {@link QuantizedQuery}. */
        void compute(MemorySegment blocks, long offset, float[] sums);
    }

    /**
     * A query that is ready for a scan. An inner product is {@code sum * step + base}.
     *
     * @param noise the standard deviation of the error that the rounding of the query causes
     */
    record QuantizedQuery(BlockProducts products, float step, float base, float noise) {}

    static Quantizer scalar(int dimension, int bits) {
        return bits == Byte.SIZE
                ? new ByteQuantizer(dimension)
                : NibbleQuantizer.scalar(dimension, bits);
    }

    int codeBytes();

    /**
     * Encodes one vector.
     *
     * @param code receives {@link #codeBytes} bytes
     * @param decoded receives the vector that the code represents
     */
    void encode(float[] vector, byte[] code, float[] decoded);

    QuantizedQuery prepare(float[] query, BlockKernel kernel);
}
