package io.lynse.engine.vector.codes;

import java.io.IOException;
import java.util.Arrays;

/**
 * Splits a vector into subspaces and stores the nearest of 16 centroids for each, in four bits. A
 * query becomes one 16-entry table per subspace, which fits in a SIMD register (André, Kermarrec
 * and Le Scouarnec's "PQ fast scan").
 *
 * <p>Scalar quantization is the special case in which the centroids form a grid: four components of
 * one bit, two of two bits, or one of four bits.
 */
final class NibbleQuantizer implements Quantizer {

    private static final int CENTROIDS = BlockKernel.TABLE_SIZE;
    private static final int TRAINING_ROUNDS = 8;

    /** The positive Lloyd-Max levels of a standard Gaussian, for 1, 2 and 4 bits. */
    private static final float[][] LEVELS = {
        {0.7979f},
        {0.4528f, 1.5104f},
        {0.1284f, 0.3881f, 0.6568f, 0.9424f, 1.2562f, 1.6181f, 2.0690f, 2.7326f}
    };

    /** A lookup table with this many cells per unit replaces the search for the nearest level. */
    private static final int CELLS_PER_UNIT = 128;

    private static final int CELLS = 8 * CELLS_PER_UNIT;

    /** The first component of each subspace, and then the dimension. */
    private final int[] starts;

    /** For each component, its value in each centroid of its subspace. */
    private final float[] centroids;

    /** The bits per component of a grid, or 0 if the centroids are trained. */
    private final int gridBits;

    private final byte[] levelOfCell = new byte[CELLS];

    private NibbleQuantizer(int dimension, int subspaces, int gridBits) {
        this.gridBits = gridBits;
        starts = new int[subspaces + 1];
        Arrays.setAll(starts, subspace -> subspace * dimension / subspaces);
        centroids = new float[dimension * CENTROIDS];
    }

    /**
     * @param dimension a multiple of 8
     * @param bits 1, 2 or 4
     */
    static NibbleQuantizer scalar(int dimension, int bits) {
        float[] positive = LEVELS[Integer.numberOfTrailingZeros(bits)];
        var levels = new float[2 * positive.length];
        for (int i = 0; i < positive.length; i++) {
            levels[positive.length + i] = positive[i];
            levels[positive.length - 1 - i] = -positive[i];
        }
        int width = 4 / bits;
        var quantizer = new NibbleQuantizer(dimension, dimension / width, bits);
        for (int i = 0; i < quantizer.centroids.length; i++) {
            int shift = i / CENTROIDS % width * bits;
            quantizer.centroids[i] = levels[((i % CENTROIDS) >> shift) % levels.length];
        }
        int level = 0;
        for (int cell = 0; cell < CELLS; cell++) {
            float value = (cell + 0.5f - CELLS / 2f) / CELLS_PER_UNIT;
            while (level + 1 < levels.length && 2 * value > levels[level] + levels[level + 1]) {
                level++;
            }
            quantizer.levelOfCell[cell] = (byte) level;
        }
        return quantizer;
    }

    /**
     * Trains the centroids with Lloyd's algorithm.
     *
     * @param sample at least one vector
     * @param bytes at most half of the dimension
     */
    static NibbleQuantizer trained(float[][] sample, int bytes, Runnable checkCancelled) {
        int dimension = sample[0].length;
        var quantizer = new NibbleQuantizer(dimension, 2 * bytes, 0);
        for (int i = 0; i < quantizer.centroids.length; i++) {
            quantizer.centroids[i] =
                    sample[i % CENTROIDS * sample.length / CENTROIDS][i / CENTROIDS];
        }
        for (int subspace = 0; subspace < 2 * bytes; subspace++) {
            checkCancelled.run();
            for (int round = 0; round < TRAINING_ROUNDS; round++) {
                quantizer.moveCentroids(sample, subspace);
            }
        }
        return quantizer;
    }

    /** Reads a trained quantizer. */
    static NibbleQuantizer read(CodeInput in, int bytes) {
        float[] centroids = in.readFloats();
        var quantizer = new NibbleQuantizer(centroids.length / CENTROIDS, 2 * bytes, 0);
        System.arraycopy(centroids, 0, quantizer.centroids, 0, centroids.length);
        return quantizer;
    }

    void write(CodeOutput out) throws IOException {
        out.writeFloats(centroids);
    }

    @Override
    public int codeBytes() {
        return starts.length / 2;
    }

    @Override
    public void encode(float[] vector, byte[] code, float[] decoded) {
        var distances = new float[CENTROIDS];
        for (int subspace = 0; subspace + 1 < starts.length; subspace++) {
            int nearest =
                    gridBits > 0
                            ? nearestOnGrid(vector, subspace)
                            : nearestTrained(vector, subspace, distances);
            code[subspace / 2] =
                    (byte) (subspace % 2 == 0 ? nearest : code[subspace / 2] | nearest << 4);
            for (int i = starts[subspace]; i < starts[subspace + 1]; i++) {
                decoded[i] = centroids[i * CENTROIDS + nearest];
            }
        }
    }

    @Override
    public QuantizedQuery prepare(float[] query, BlockKernel kernel) {
        int subspaces = starts.length - 1;
        var products = new float[subspaces * CENTROIDS];
        float largest = 1e-30f;
        for (int subspace = 0; subspace < subspaces; subspace++) {
            largest = Math.max(largest, fillProducts(query, subspace, products));
        }
        // Entries are unsigned, with the product 0 in the middle of their range.
        int middle = BlockKernel.ENTRY_MAX / 2;
        float step = largest / middle;
        float factor = middle / largest;
        var tables = new byte[products.length + BlockKernel.ROWS];
        for (int i = 0; i < products.length; i++) {
            tables[i] = (byte) (int) (products[i] * factor + (middle + 0.5f));
        }
        return new QuantizedQuery(
                (blocks, offset, sums) -> kernel.lookUp(blocks, offset, codeBytes(), tables, sums),
                step,
                -step * middle * subspaces,
                step * (float) Math.sqrt(subspaces / 12.0));
    }

    /** Stores the inner products with a subspace's centroids, and returns the largest magnitude. */
    private float fillProducts(float[] query, int subspace, float[] products) {
        int table = subspace * CENTROIDS;
        for (int i = starts[subspace]; i < starts[subspace + 1]; i++) {
            float component = query[i];
            for (int c = 0; c < CENTROIDS; c++) {
                products[table + c] += component * centroids[i * CENTROIDS + c];
            }
        }
        // The bits of non-negative floats have the order of their values, and compare faster.
        int largest = 0;
        for (int c = 0; c < CENTROIDS; c++) {
            int magnitude = Float.floatToRawIntBits(products[table + c]) & Integer.MAX_VALUE;
            largest = Math.max(largest, magnitude);
        }
        return Float.intBitsToFloat(largest);
    }

    private int nearestOnGrid(float[] vector, int subspace) {
        int nearest = 0;
        for (int i = starts[subspace + 1] - 1; i >= starts[subspace]; i--) {
            int cell = (int) (vector[i] * CELLS_PER_UNIT + CELLS / 2f);
            nearest = nearest << gridBits | levelOfCell[Math.max(0, Math.min(CELLS - 1, cell))];
        }
        return nearest;
    }

    private int nearestTrained(float[] vector, int subspace, float[] distances) {
        Arrays.fill(distances, 0);
        for (int i = starts[subspace]; i < starts[subspace + 1]; i++) {
            float component = vector[i];
            for (int c = 0; c < CENTROIDS; c++) {
                float difference = component - centroids[i * CENTROIDS + c];
                distances[c] += difference * difference;
            }
        }
        // The centroid's number replaces the last bits of its distance, which avoids branches.
        int best = Integer.MAX_VALUE;
        for (int c = 0; c < CENTROIDS; c++) {
            best = Math.min(best, (Float.floatToRawIntBits(distances[c]) & -CENTROIDS) | c);
        }
        return best % CENTROIDS;
    }

    private void moveCentroids(float[][] sample, int subspace) {
        int from = starts[subspace];
        var sums = new float[(starts[subspace + 1] - from) * CENTROIDS];
        var counts = new int[CENTROIDS];
        var distances = new float[CENTROIDS];
        for (float[] vector : sample) {
            int nearest = nearestTrained(vector, subspace, distances);
            counts[nearest]++;
            for (int i = from; i < starts[subspace + 1]; i++) {
                sums[(i - from) * CENTROIDS + nearest] += vector[i];
            }
        }
        for (int i = 0; i < sums.length; i++) {
            int count = counts[i % CENTROIDS];
            if (count > 0) centroids[from * CENTROIDS + i] = sums[i] / count;
        }
    }
}
