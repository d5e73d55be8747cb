package io.lynse.engine.vector.codes;

import static io.lynse.engine.vector.codes.BlockKernel.ROWS;

import io.lynse.engine.vector.kernels.AcceptRows;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.VectorUtil;

import java.io.IOException;
import java.util.Arrays;

/**
 * Quantized vectors for inner product, L2 and cosine, with an error estimate for each row.
 *
 * <p>A row x is centered on the mean m, rotated and quantized. Cosine normalizes it first. With r =
 * x - m, every score is a constant, plus the inner product of r with a vector p that depends on the
 * query q, plus a multiple of a stored bias:
 *
 * <ul>
 *   <li>L2 maximizes -|q - x|^2 / 2. Here p = q - m, and the bias is -|r|^2 / 2.
 *   <li>Inner product and cosine remove the direction of m from q to get p. The bias is the length
 *       of r in that direction.
 * </ul>
 *
 * <p>As in RaBitQ (Gao and Long, 2024), the decoded vector is scaled so that its error e is
 * orthogonal to r. The rotation makes the direction of e random, so the estimate is unbiased and
 * has a standard deviation of at most |p| |e| / sqrt(d - 1). A search re-ranks every row that could
 * reach the best k within {@link #DEVIATIONS} of those. The depth of re-ranking therefore adapts to
 * the code size, to k and to the data: a coarse code costs time, not recall.
 */
final class DenseCodes implements RowCodes {

    /** A row that only just belongs to the best k is missed with a probability of about 2%. */
    private static final float DEVIATIONS = 2;

    /** Exceeds the relative rounding error of a float32 score. */
    private static final double ROUNDING = 1e-5;

    /** A code whose cosine with its row is lower gives no usable estimate. */
    private static final double ALIGNMENT_MIN = 0.05;

    private static final int SAMPLE_ROWS = 2_048;
    private static final int COMPONENTS_PER_PRODUCT_BYTE = 16;
    private static final int PRODUCT_BYTES_MIN = 8;

    private final Metric metric;
    private final SlotRows slots;

    /** The dimension, padded so that every code has whole bytes. */
    private final int padded;

    private final float[] mean;
    private final float[] meanDirection;
    private final RandomRotation rotation;
    private final Quantizer quantizer;
    private final byte[][] blocks;
    private final float[] factors;

    /** The largest distance of a row from the mean. */
    private final double radius;

    DenseCodes(
            CodeFormat format,
            Metric metric,
            SourceVectors source,
            SlotRows slots,
            Runnable checkCancelled)
            throws IOException {
        this.metric = metric;
        this.slots = slots;
        padded = padded(source.dimension());
        rotation = new RandomRotation(padded);
        mean = new float[padded];
        int[] sample = source.sample(SAMPLE_ROWS);
        var vector = new float[padded];
        for (int row : sample) {
            load(source.vector(row), vector);
            for (int i = 0; i < padded; i++) mean[i] += vector[i] / sample.length;
        }
        meanDirection = mean.clone();
        VectorMath.normalize(meanDirection);
        quantizer = quantizer(format, source, sample, checkCancelled);
        int blockCount = Math.ceilDiv(slots.size(), ROWS);
        blocks = new byte[blockCount][ROWS * quantizer.codeBytes()];
        factors = new float[Math.multiplyExact(blockCount, ScoreEstimator.BLOCK_FACTORS)];
        double largest = 0;
        for (int block = 0; block < blockCount; block++) {
            checkCancelled.run();
            largest = Math.max(largest, encodeBlock(source, block));
        }
        radius = largest;
    }

    static long buildBytes(CodeFormat format, int dimension, long slots) {
        int padded = padded(dimension);
        long sample = format instanceof CodeFormat.ProductFormat ? SAMPLE_ROWS : 0;
        return bytes(padded, codeBytes(format, padded), slots) + sample * padded * Float.BYTES;
    }

    @Override
    public long ramBytesUsed() {
        return bytes(padded, quantizer.codeBytes(), slots.size());
    }

    @Override
    public CodeScan search(
            CodeQuery query, SourceVectors source, AcceptRows accepted, ScanKernels kernels) {
        var direction = new float[padded];
        load(query.vector(), direction);
        double constant;
        double biasWeight;
        double magnitude;
        if (metric == Metric.L2) {
            subtractMean(direction);
            double distance = VectorMath.norm(direction);
            constant = -distance * distance / 2;
            biasWeight = 1;
            magnitude = (distance + radius) * (distance + radius);
        } else {
            constant = VectorMath.dot(direction, mean);
            biasWeight = VectorMath.dot(direction, meanDirection);
            magnitude = VectorMath.norm(direction) * (VectorMath.norm(mean) + radius);
            for (int i = 0; i < padded; i++) {
                direction[i] = (float) (direction[i] - biasWeight * meanDirection[i]);
            }
        }
        float length = (float) VectorMath.normalize(direction);
        rotation.apply(direction);
        BlockKernel kernel = BlockKernel.of(kernels);
        Quantizer.QuantizedQuery quantized = quantizer.prepare(direction, kernel);
        var estimator =
                new ScoreEstimator(
                        quantized.step() * length,
                        (quantized.base() + DEVIATIONS * quantized.noise()) * length,
                        (float) biasWeight,
                        DEVIATIONS * length);
        return new DenseScan(
                new DenseScan.CodeBlocks(blocks, factors, slots, source.size()),
                new DenseScan.QueryEstimates(kernel, quantized.products(), estimator, constant),
                reranker(query.vector(), source),
                accepted,
                new BestCandidates(
                        Math.min(query.k(), source.size()),
                        fromMetric(query.worstScore()),
                        ROUNDING * magnitude));
    }

    /** Converts a score of the metric to the scale of {@link #reranker}. */
    private double fromMetric(double score) {
        return metric == Metric.IP ? score : metric == Metric.L2 ? score / -2 : 1 - score;
    }

    private DenseScan.Reranker reranker(float[] query, SourceVectors source) {
        if (metric == Metric.L2) {
            return row -> VectorUtil.squareDistance(query, source.vector(row)) / -2.0;
        }
        if (metric == Metric.IP) return row -> VectorUtil.dotProduct(query, source.vector(row));
        float[] unit = query.clone();
        VectorMath.normalize(unit);
        return row -> {
            float[] vector = source.vector(row);
            double norm = Math.sqrt(VectorUtil.dotProduct(vector, vector));
            return norm == 0 ? 0 : VectorUtil.dotProduct(unit, vector) / norm;
        };
    }

    private Quantizer quantizer(
            CodeFormat format, SourceVectors source, int[] sample, Runnable checkCancelled)
            throws IOException {
        if (format instanceof CodeFormat.ScalarFormat(int bits)) {
            return bits == Byte.SIZE
                    ? new ByteQuantizer(padded)
                    : NibbleQuantizer.scalar(padded, bits);
        }
        var vectors = new float[sample.length][padded];
        for (int i = 0; i < sample.length; i++) {
            load(source.vector(sample[i]), vectors[i]);
            subtractMean(vectors[i]);
            standardize(vectors[i]);
        }
        return NibbleQuantizer.trained(vectors, codeBytes(format, padded), checkCancelled);
    }

    /** Fills one block, and returns the largest distance of its rows from the mean. */
    private double encodeBlock(SourceVectors source, int block) throws IOException {
        var vector = new float[padded];
        var decoded = new float[padded];
        var code = new byte[quantizer.codeBytes()];
        byte[] columns = blocks[block];
        double largest = 0;
        for (int row = 0; row < Math.min(ROWS, slots.size() - block * ROWS); row++) {
            load(source.vector(slots.row(block * ROWS + row)), vector);
            subtractMean(vector);
            double alongMean = VectorMath.dot(vector, meanDirection);
            double length = standardize(vector);
            largest = Math.max(largest, length);
            quantizer.encode(vector, code, decoded);
            int position = BlockKernel.position(row);
            for (int i = 0; i < code.length; i++) columns[i * ROWS + position] = code[i];

            int at = block * ScoreEstimator.BLOCK_FACTORS + row;
            factors[at + ScoreEstimator.BIAS] =
                    (float) (metric == Metric.L2 ? -length * length / 2 : alongMean);
            double decodedLength = VectorMath.norm(decoded);
            double cosine = VectorMath.dot(vector, decoded) / (decodedLength * Math.sqrt(padded));
            if (cosine >= ALIGNMENT_MIN) {
                double tangent = Math.sqrt(Math.max(0, 1 / (cosine * cosine) - 1));
                factors[at] = (float) (length / (cosine * decodedLength));
                factors[at + ScoreEstimator.ERROR] =
                        (float) (length * tangent / Math.sqrt(padded - 1));
            } else {
                // The estimate is 0, and the upper bound is the Cauchy-Schwarz inequality.
                factors[at + ScoreEstimator.ERROR] = (float) (length / DEVIATIONS);
            }
        }
        return largest;
    }

    /** Copies a vector with padding, and normalizes it for cosine. */
    private void load(float[] vector, float[] target) {
        System.arraycopy(vector, 0, target, 0, vector.length);
        Arrays.fill(target, vector.length, padded, 0);
        if (metric == Metric.COSINE) VectorMath.normalize(target);
    }

    private void subtractMean(float[] vector) {
        for (int i = 0; i < padded; i++) vector[i] -= mean[i];
    }

    /** Rotates a vector, scales its components to a variance of 1, and returns its length. */
    private double standardize(float[] vector) {
        double length = VectorMath.normalize(vector);
        float scale = (float) Math.sqrt(padded);
        for (int i = 0; i < padded; i++) vector[i] *= scale;
        rotation.apply(vector);
        return length;
    }

    private static int padded(int dimension) {
        return Math.ceilDiv(dimension, Byte.SIZE) * Byte.SIZE;
    }

    private static int codeBytes(CodeFormat format, int padded) {
        return switch (format) {
            case CodeFormat.ScalarFormat(int bits) -> padded * bits / Byte.SIZE;
            case CodeFormat.ProductFormat(int bytes) -> {
                int usual = Math.max(PRODUCT_BYTES_MIN, padded / COMPONENTS_PER_PRODUCT_BYTE);
                yield Math.min(bytes == 0 ? usual : bytes, padded / 2);
            }
            case CodeFormat.BinaryFormat _ -> throw new IllegalArgumentException("not dense");
        };
    }

    private static long bytes(int padded, int codeBytes, long slots) {
        long slotBytes = codeBytes + (long) ScoreEstimator.FACTORS * Float.BYTES;
        // The centroids, the rotation and the mean take fewer than 24 floats per component.
        return (slots + ROWS) * slotBytes + 24L * Float.BYTES * padded;
    }
}
