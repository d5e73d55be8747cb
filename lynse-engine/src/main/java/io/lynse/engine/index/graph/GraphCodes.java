package io.lynse.engine.index.graph;

import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IORunnable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * The vectors of a graph with one byte per component, off-heap and in row order. Immutable. The
 * owner closes it after the last search.
 *
 * <p>A row is stored as its difference from a center, with its own scale. Under cosine, it is
 * normalized first. The center is the component-wise median of a sample, so an extreme row affects
 * only its own codes. {@link CodeKernel} describes the layout of a row. Four floats per row follow
 * the codes of all rows.
 */
public final class GraphCodes implements AutoCloseable {

    static final int CACHE_LINE_BYTES = 64;

    private static final int CODE_MAX = 127;

    /** The decoded value of one code step. */
    private static final double STEP = 0x1p24;

    private static final int CENTER_SAMPLES = 127;
    private static final int FACTS = 4;

    private final Arena arena;
    private final Metric metric;
    private final float[] center;
    private final int rowBytes;
    private final MemorySegment codes;
    private final MemorySegment facts;

    private GraphCodes(Arena arena, Metric metric, float[] center, int rows) {
        this.arena = arena;
        this.metric = metric;
        this.center = center;
        rowBytes = rowBytes(center.length);
        MemorySegment memory =
                HugePages.allocate(arena, bytes(rows, center.length), CACHE_LINE_BYTES);
        codes = memory.asSlice(0, (long) rows * rowBytes);
        facts = memory.asSlice(codes.byteSize());
    }

    /** Returns whether codes can approximate a metric. */
    public static boolean supports(Metric metric) {
        return metric == Metric.IP || metric == Metric.L2 || metric == Metric.COSINE;
    }

    /** Returns the off-heap size of the codes. Requires the Vector API. */
    public static long bytes(int rows, int dimension) {
        return (long) rows * (rowBytes(dimension) + FACTS * Float.BYTES);
    }

    /**
     * Quantizes all vectors. Requires the Vector API.
     *
     * @param vectors at least one vector
     * @param metric IP, L2 or COSINE
     * @param checkAborted throws to cancel the work
     */
    public static GraphCodes of(FloatVectorValues vectors, Metric metric, IORunnable checkAborted)
            throws IOException {
        Arena arena = Arena.ofShared();
        try {
            var result = new GraphCodes(arena, metric, center(vectors, metric), vectors.size());
            var centered = new float[result.rowBytes];
            var words = new int[result.rowBytes / Integer.BYTES];
            for (int row = 0; row < vectors.size(); row++) {
                checkAborted.run();
                result.encode(row, vectors.vectorValue(row), centered, words);
            }
            return result;
        } catch (IOException | RuntimeException | Error failure) {
            arena.close();
            throw failure;
        }
    }

    @Override
    public void close() {
        arena.close();
    }

    Metric metric() {
        return metric;
    }

    float[] center() {
        return center;
    }

    MemorySegment codes() {
        return codes;
    }

    /** Loads a row's four floats into the CPU cache. The result is meaningless. */
    int touchFacts(int row) {
        return Float.floatToRawIntBits(fact(row, 0));
    }

    /** Returns the size of a row's codes, which is also its padded dimension. */
    int rowBytes() {
        return rowBytes;
    }

    /** Returns the factor from a row's decoded codes to its difference from the center. */
    double scale(int row) {
        return fact(row, 0) / STEP;
    }

    /** Returns the distance of the quantized row from the center. */
    double radius(int row) {
        return fact(row, 1);
    }

    /** Returns the distance of the quantized row from the original row. */
    double error(int row) {
        return fact(row, 2);
    }

    /** Returns the reciprocal of the original row's norm. */
    double inverseNorm(int row) {
        return fact(row, 3);
    }

    /** Writes a vector's difference from the center, after normalizing it under cosine. */
    void subtractCenter(float[] vector, float[] target) {
        float factor = normalizer(vector, metric);
        for (int i = 0; i < center.length; i++) target[i] = vector[i] * factor - center[i];
    }

    /** Returns the inner product in float64. The second array may be longer than the first. */
    static double dot(float[] a, float[] b) {
        double first = 0;
        double second = 0;
        int half = a.length / 2;
        for (int i = 0; i < half; i++) {
            first += (double) a[i] * b[i];
            second += (double) a[half + i] * b[half + i];
        }
        if (a.length % 2 == 1) first += (double) a[2 * half] * b[2 * half];
        return first + second;
    }

    static float largestMagnitude(float[] vector) {
        // Non-negative floats are ordered like their bits, and C2 vectorizes the integer maximum.
        int largest = 0;
        for (float component : vector) {
            largest = Math.max(largest, Float.floatToRawIntBits(component) & Integer.MAX_VALUE);
        }
        return Float.intBitsToFloat(largest);
    }

    private float fact(int row, int index) {
        return facts.getAtIndex(ValueLayout.JAVA_FLOAT_UNALIGNED, (long) row * FACTS + index);
    }

    private void encode(int row, float[] vector, float[] centered, int[] words) {
        subtractCenter(vector, centered);
        double step = (double) largestMagnitude(centered) / CODE_MAX;
        double inverse = step == 0 ? 0 : 1 / step;
        double squares = 0;
        double errorSquares = 0;
        Arrays.fill(words, 0);
        // The lowest byte comes first, because each byte's rounding depends on the bytes below it.
        for (int plane = 3; plane >= 0; plane--) {
            for (int i = 0; i < words.length; i++) {
                int component = i + (3 * (i / CodeKernel.LANES) + plane) * CodeKernel.LANES;
                int lowerBytes = words[i] >>> Byte.SIZE;
                double exact = centered[component] * inverse;
                int code = (int) Math.rint(exact - lowerBytes / STEP);
                words[i] = code << 24 | lowerBytes;
                if (component >= center.length) continue;
                double decoded = words[i] / STEP;
                squares += decoded * decoded;
                errorSquares += (decoded - exact) * (decoded - exact);
            }
        }
        MemorySegment.copy(
                words, 0, codes, ValueLayout.JAVA_INT, (long) row * rowBytes, words.length);
        long at = (long) row * FACTS;
        facts.setAtIndex(ValueLayout.JAVA_FLOAT, at, (float) step);
        facts.setAtIndex(ValueLayout.JAVA_FLOAT, at + 1, (float) (step * Math.sqrt(squares)));
        facts.setAtIndex(ValueLayout.JAVA_FLOAT, at + 2, (float) (step * Math.sqrt(errorSquares)));
        facts.setAtIndex(
                ValueLayout.JAVA_FLOAT, at + 3, (float) (1 / Math.sqrt(dot(vector, vector))));
    }

    private static float[] center(FloatVectorValues vectors, Metric metric) throws IOException {
        int samples = Math.min(CENTER_SAMPLES, vectors.size());
        var columns = new float[vectors.dimension()][samples];
        for (int sample = 0; sample < samples; sample++) {
            float[] vector = vectors.vectorValue((int) ((long) sample * vectors.size() / samples));
            float factor = normalizer(vector, metric);
            for (int i = 0; i < columns.length; i++) columns[i][sample] = vector[i] * factor;
        }
        var center = new float[columns.length];
        for (int i = 0; i < columns.length; i++) {
            Arrays.sort(columns[i]);
            center[i] = columns[i][samples / 2];
        }
        return center;
    }

    private static float normalizer(float[] vector, Metric metric) {
        if (metric != Metric.COSINE) return 1;
        return (float) Math.min(1 / Math.sqrt(dot(vector, vector)), Float.MAX_VALUE);
    }

    private static int rowBytes(int dimension) {
        int vectorBytes = CodeKernel.LANES * Integer.BYTES;
        return Math.ceilDiv(dimension, vectorBytes) * vectorBytes;
    }
}
