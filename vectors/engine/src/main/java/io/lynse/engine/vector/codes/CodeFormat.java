package io.lynse.engine.vector.codes;

/** The kind of code that represents a row. */
public sealed interface CodeFormat {

    /**
     * Quantizes each rotated component separately.
     *
     * @param bits 1, 2, 4 or 8
     */
    record ScalarFormat(int bits) implements CodeFormat {
        public ScalarFormat {
            if (Integer.bitCount(bits) != 1 || bits > Byte.SIZE) {
                throw new IllegalArgumentException("bits must be 1, 2, 4 or 8: " + bits);
            }
        }
    }

    /**
     * Product quantization with two trained 4-bit codebooks per byte.
     *
     * @param bytes the size of a code, or 0 for one byte per 16 components
     */
    record ProductFormat(int bytes) implements CodeFormat {}

    /** One bit per component, which is all that the Hamming, Jaccard and Dice distances use. */
    record BinaryFormat() implements CodeFormat {}
}
