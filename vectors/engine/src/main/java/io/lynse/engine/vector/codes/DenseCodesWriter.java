package io.lynse.engine.vector.codes;

import static io.lynse.engine.vector.codes.BlockKernel.ROWS;

import io.lynse.model.index.Metric;

import java.io.IOException;

/**
 * Writes {@link DenseCodes}, one block at a time.
 *
 * <pre>
 * float[]  the mean
 * float[]  the centroids, only for product quantization
 *          zeros up to a multiple of 64 bytes
 *          for each 64 slots: the columns of {@link BlockKernel} and the factors of {@link ScoreEstimator}
 * float    the largest distance of a row from the mean
 * </pre>
 */
final class DenseCodesWriter {

    /** A code whose cosine with its row is lower gives no usable estimate. */
    private static final double ALIGNMENT_MIN = 0.05;

    private static final int SAMPLE_ROWS = 2_048;

    private final SourceVectors source;
    private final RowCodes.SlotRows slots;
    private final CodeOutput out;
    private final int[] sample;
    private final CodeSpace space;

    DenseCodesWriter(Metric metric, SourceVectors source, RowCodes.SlotRows slots, CodeOutput out)
            throws IOException {
        this.source = source;
        this.slots = slots;
        this.out = out;
        sample = source.sample(SAMPLE_ROWS);
        space = CodeSpace.ofSample(metric, source, sample);
    }

    static long heapBytes(CodeFormat format, int dimension) {
        long vectors = ROWS + (format instanceof CodeFormat.ProductFormat ? SAMPLE_ROWS : 0);
        return vectors * CodeSpace.padded(dimension) * Float.BYTES;
    }

    void write(CodeFormat format, Runnable checkCancelled) throws IOException {
        out.writeFloats(space.mean);
        Quantizer quantizer =
                format instanceof CodeFormat.ScalarFormat(int bits)
                        ? Quantizer.scalar(space.padded, bits)
                        : writeTrained(format, checkCancelled);
        out.align();
        double radius = 0;
        for (int block = 0; block < Math.ceilDiv(slots.size(), ROWS); block++) {
            checkCancelled.run();
            radius = Math.max(radius, writeBlock(quantizer, block));
        }
        out.writeFloat((float) radius);
    }

    private Quantizer writeTrained(CodeFormat format, Runnable checkCancelled) throws IOException {
        var vectors = new float[sample.length][space.padded];
        for (int i = 0; i < sample.length; i++) {
            space.load(source.vector(sample[i]), vectors[i]);
            space.subtractMean(vectors[i]);
            space.standardize(vectors[i]);
        }
        var trained =
                NibbleQuantizer.trained(
                        vectors, DenseCodes.codeBytes(format, space.padded), checkCancelled);
        trained.write(out);
        return trained;
    }

    /** Writes one block, and returns the largest distance of its rows from the mean. */
    private double writeBlock(Quantizer quantizer, int block) throws IOException {
        var vector = new float[space.padded];
        var decoded = new float[space.padded];
        var code = new byte[quantizer.codeBytes()];
        var columns = new byte[ROWS * code.length];
        var factors = new float[ScoreEstimator.BLOCK_FACTORS];
        double largest = 0;
        for (int row = 0; row < Math.min(ROWS, slots.size() - block * ROWS); row++) {
            space.load(source.vector(slots.row(block * ROWS + row)), vector);
            space.subtractMean(vector);
            double alongMean = VectorMath.dot(vector, space.meanDirection);
            double length = space.standardize(vector);
            largest = Math.max(largest, length);
            quantizer.encode(vector, code, decoded);
            int position = BlockKernel.position(row);
            for (int i = 0; i < code.length; i++) columns[i * ROWS + position] = code[i];

            factors[row + ScoreEstimator.BIAS] =
                    (float) (space.metric == Metric.L2 ? -length * length / 2 : alongMean);
            double decodedLength = VectorMath.norm(decoded);
            double cosine =
                    VectorMath.dot(vector, decoded) / (decodedLength * Math.sqrt(space.padded));
            if (cosine >= ALIGNMENT_MIN) {
                double tangent = Math.sqrt(Math.max(0, 1 / (cosine * cosine) - 1));
                factors[row] = (float) (length / (cosine * decodedLength));
                factors[row + ScoreEstimator.ERROR] =
                        (float) (length * tangent / Math.sqrt(space.padded - 1));
            } else {
                // The estimate is 0, and the upper bound is the Cauchy-Schwarz inequality.
                factors[row + ScoreEstimator.ERROR] = (float) (length / DenseCodes.DEVIATIONS);
            }
        }
        out.out().writeBytes(columns, columns.length);
        for (float factor : factors) out.writeFloat(factor);
        return largest;
    }
}
