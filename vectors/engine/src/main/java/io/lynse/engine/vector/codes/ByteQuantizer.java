package io.lynse.engine.vector.codes;

/** Rounds each component to a signed byte. */
record ByteQuantizer(int codeBytes) implements Quantizer {

    /** With 16,384 components, the sum of the products still fits in an int. */
    private static final int QUERY_MAX = 1_023;

    @Override
    public void encode(float[] vector, byte[] code, float[] decoded) {
        float factor = Byte.MAX_VALUE / largestMagnitude(vector);
        for (int i = 0; i < vector.length; i++) {
            decoded[i] = Math.round(vector[i] * factor);
            code[i] = (byte) decoded[i];
        }
    }

    @Override
    public QuantizedQuery prepare(float[] query, BlockKernel kernel) {
        float step = largestMagnitude(query) / QUERY_MAX;
        var rounded = new int[query.length];
        for (int i = 0; i < query.length; i++) rounded[i] = Math.round(query[i] / step);
        // The codes of a Gaussian vector have a standard deviation of about a third of the range.
        float noise = step * Byte.MAX_VALUE / 3 * (float) Math.sqrt(query.length / 12.0);
        return new QuantizedQuery(
                (blocks, offset, sums) -> kernel.multiply(blocks, offset, rounded, sums),
                step,
                0,
                noise);
    }

    private static float largestMagnitude(float[] vector) {
        float largest = 1e-30f;
        for (float component : vector) largest = Math.max(largest, Math.abs(component));
        return largest;
    }
}
