package io.lynse.engine.vector.codes;

import static io.lynse.engine.vector.codes.BlockKernel.ROWS;

import io.lynse.engine.vector.kernels.AcceptRows;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.VectorUtil;

import java.lang.foreign.MemorySegment;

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
    static final float DEVIATIONS = 2;

    /** Exceeds the relative rounding error of a float32 score. */
    private static final double ROUNDING = 1e-5;

    private static final int COMPONENTS_PER_PRODUCT_BYTE = 16;
    private static final int PRODUCT_BYTES_MIN = 8;

    private final Metric metric;
    private final SlotRows slots;
    private final CodeSpace space;
    private final Quantizer quantizer;
    private final MemorySegment blocks;

    /** The largest distance of a row from the mean. */
    private final double radius;

    /** Reads the output of a {@link DenseCodesWriter}. The blocks stay in the mapped file. */
    DenseCodes(CodeFormat format, Metric metric, SlotRows slots, CodeInput in) {
        this.metric = metric;
        this.slots = slots;
        space = new CodeSpace(metric, in.readFloats());
        quantizer =
                format instanceof CodeFormat.ScalarFormat(int bits)
                        ? Quantizer.scalar(space.padded, bits)
                        : NibbleQuantizer.read(in, codeBytes(format, space.padded));
        blocks = in.readAligned(bytes(format, space.padded, slots.size()));
        radius = in.readFloat();
    }

    /** Returns the size of all blocks. */
    static long bytes(CodeFormat format, int dimension, long slots) {
        return Math.ceilDiv(slots, ROWS)
                * ((long) ROWS * codeBytes(format, CodeSpace.padded(dimension))
                        + ScoreEstimator.BLOCK_BYTES);
    }

    @Override
    public long ramBytesUsed() {
        // The centroids, the rotation and the mean take fewer than 24 floats per component.
        return 24L * Float.BYTES * space.padded;
    }

    @Override
    public CodeScan search(
            CodeQuery query, SourceVectors source, AcceptRows accepted, ScanKernels kernels) {
        var direction = new float[space.padded];
        space.load(query.vector(), direction);
        double constant;
        double biasWeight;
        double magnitude;
        if (metric == Metric.L2) {
            space.subtractMean(direction);
            double distance = VectorMath.norm(direction);
            constant = -distance * distance / 2;
            biasWeight = 1;
            magnitude = (distance + radius) * (distance + radius);
        } else {
            constant = VectorMath.dot(direction, space.mean);
            biasWeight = VectorMath.dot(direction, space.meanDirection);
            magnitude = VectorMath.norm(direction) * (VectorMath.norm(space.mean) + radius);
            for (int i = 0; i < space.padded; i++) {
                direction[i] = (float) (direction[i] - biasWeight * space.meanDirection[i]);
            }
        }
        float length = (float) VectorMath.normalize(direction);
        space.rotation.apply(direction);
        BlockKernel kernel = BlockKernel.of(kernels);
        Quantizer.QuantizedQuery quantized = quantizer.prepare(direction, kernel);
        var estimator =
                new ScoreEstimator(
                        quantized.step() * length,
                        (quantized.base() + DEVIATIONS * quantized.noise()) * length,
                        (float) biasWeight,
                        DEVIATIONS * length);
        return new DenseScan(
                new DenseScan.CodeBlocks(blocks, quantizer.codeBytes(), slots, source.size()),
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

    static int codeBytes(CodeFormat format, int padded) {
        return switch (format) {
            case CodeFormat.ScalarFormat(int bits) -> padded * bits / Byte.SIZE;
            case CodeFormat.ProductFormat(int bytes) -> {
                int usual = Math.max(PRODUCT_BYTES_MIN, padded / COMPONENTS_PER_PRODUCT_BYTE);
                yield Math.min(bytes == 0 ? usual : bytes, padded / 2);
            }
            case CodeFormat.BinaryFormat _ -> throw new IllegalArgumentException("not dense");
        };
    }
}
