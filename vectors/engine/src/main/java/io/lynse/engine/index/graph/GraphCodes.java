package io.lynse.engine.index.graph;

import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IORunnable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The vectors of a graph with one byte per component, off-heap and in row order. Immutable. The
 * owner closes it after the last search.
 *
 * <p>A row is stored as its difference from a center, with its own scale. Under cosine, it is
 * normalized first. The center is the component-wise median of a sample, so an extreme row affects
 * only its own codes. {@link CodeKernel} describes the layout of a row. Eight floats per row follow
 * the codes of all rows.
 */
public final class GraphCodes implements AutoCloseable {

    /** Identifies stored codes. Raise it when their bytes or {@link BeamCalibration} change. */
    static final int LAYOUT = 2;

    static final int CACHE_LINE_BYTES = 64;

    /** High digits rank squared distances that exceed this multiple of their squared error. */
    private static final double COARSE_RESOLUTION = 16;

    private static final int CENTER_SAMPLES = 127;

    /** The number of consecutive rows that one thread quantizes. */
    private static final int STEP_ROWS = 2_048;

    // The floats of a row. The last is padding, which keeps them within one cache line.
    private static final int STEP = 0;
    private static final int RADIUS = 1;
    private static final int ERROR = 2;
    private static final int INVERSE_NORM = 3;
    private static final int ALONG_CENTER = 4;
    private static final int COARSE_STEP = 5;
    private static final int COARSE_PROJECTION_MAX = 6;
    private static final int FACTS = 8;

    private final Arena arena;
    private final Metric metric;
    private final float[] center;
    private final double inverseCenterNorm;
    private final int rowBytes;
    private final MemorySegment memory;
    private final MemorySegment codes;
    private final MemorySegment facts;

    /** Allocates zeroed codes, which the caller fills. Closing them closes the arena. */
    GraphCodes(Arena arena, Metric metric, float[] center, int rows) {
        this.arena = arena;
        this.metric = metric;
        this.center = center;
        double centerSquares = dot(center, center);
        inverseCenterNorm = centerSquares == 0 ? 0 : 1 / Math.sqrt(centerSquares);
        rowBytes = rowBytes(center.length);
        memory = HugePages.allocate(arena, bytes(rows, center.length), CACHE_LINE_BYTES);
        codes = memory.asSlice(0, (long) rows * rowBytes);
        facts = memory.asSlice(codes.byteSize());
    }

    /** Returns whether codes can approximate a metric. */
    public static boolean supports(Metric metric) {
        return metric == Metric.IP || metric == Metric.L2 || metric == Metric.COSINE;
    }

    /** Returns the off-heap size of the codes. */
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
        return of(vectors, metric, 1, checkAborted);
    }

    /** Quantizes all vectors on several threads, each of which calls {@code checkAborted}. */
    public static GraphCodes of(
            FloatVectorValues vectors, Metric metric, int threads, IORunnable checkAborted)
            throws IOException {
        Arena arena = Arena.ofShared();
        try {
            var result = new GraphCodes(arena, metric, center(vectors, metric), vectors.size());
            var copies = new ArrayList<>(List.of(vectors));
            while (copies.size() < threads) copies.add(vectors.copy());
            BuildThreads.runOnce(
                    copies,
                    Math.ceilDiv(vectors.size(), STEP_ROWS),
                    (values, step) -> result.encodeStep(values, step * STEP_ROWS, checkAborted),
                    checkAborted);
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

    /** Returns the codes and the floats of all rows. */
    MemorySegment memory() {
        return memory;
    }

    MemorySegment codes() {
        return codes;
    }

    /** Loads a row's floats into the CPU cache. The result is meaningless. */
    int touchFacts(int row) {
        return Float.floatToRawIntBits(fact(row, STEP));
    }

    /** Returns the size of a row's codes, which is also its padded dimension. */
    int rowBytes() {
        return rowBytes;
    }

    /** Returns the factor from a row's codes to its difference from the center. */
    double step(int row) {
        return fact(row, STEP);
    }

    /** Returns the distance of the quantized row from the center. */
    double radius(int row) {
        return fact(row, RADIUS);
    }

    /** Returns the distance of the quantized row from the original row. */
    double error(int row) {
        return fact(row, ERROR);
    }

    /** Returns the reciprocal of the original row's norm. */
    double inverseNorm(int row) {
        return fact(row, INVERSE_NORM);
    }

    /** Returns the original row's coordinate in the direction of the center. */
    double alongCenter(int row) {
        return fact(row, ALONG_CENTER);
    }

    /**
     * Like {@link #step}, for the high digits alone. As in RaBitQ (Gao and Long, 2024), the factor
     * makes their error orthogonal to the row, so the error affects near vectors least.
     */
    double coarseStep(int row) {
        return fact(row, COARSE_STEP);
    }

    /**
     * Returns a limit for the projection of the centered row onto another vector. Above the limit,
     * their angle is too small for the high digits to resolve.
     */
    double coarseProjectionMax(int row) {
        return fact(row, COARSE_PROJECTION_MAX);
    }

    /** Returns an upper bound for the distance of the high digits from the quantized row. */
    double coarseError(int row) {
        // By the formula of the limit, the distance is the geometric mean of radius - limit and
        // 2 * radius / COARSE_RESOLUTION. Their arithmetic mean is close, and needs no square root.
        // The last term covers rounding.
        return radius(row) * (0.5 + 1 / COARSE_RESOLUTION + 1e-6) - coarseProjectionMax(row) / 2;
    }

    /**
     * Writes the part of a vector that is orthogonal to the center, and returns its coordinate in
     * the direction of the center. An offset that all vectors share then adds no quantization error
     * to an inner product.
     */
    double subtractProjection(float[] vector, double[] target) {
        double along = dot(vector, center) * inverseCenterNorm;
        double factor = along * inverseCenterNorm;
        for (int i = 0; i < center.length; i++) target[i] = vector[i] - factor * center[i];
        return along;
    }

    /** Writes a vector's difference from the center, after normalizing it under cosine. */
    void subtractCenter(float[] vector, double[] target) {
        double factor = normalizer(vector, metric);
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

    /** Scales a vector, rounds it to integers, and returns the norm of the rounding error. */
    static double round(double[] vector, double scale, short[] target) {
        double errorSquares = 0;
        for (int i = 0; i < vector.length; i++) {
            double exact = vector[i] * scale;
            double rounded = Math.rint(exact);
            target[i] = (short) rounded;
            errorSquares += (rounded - exact) * (rounded - exact);
        }
        return Math.sqrt(errorSquares);
    }

    private static double largestMagnitude(double[] vector) {
        double largest = 0;
        for (double component : vector) {
            if (Math.abs(component) > largest) largest = Math.abs(component);
        }
        return largest;
    }

    private float fact(int row, int index) {
        return facts.get(
                ValueLayout.JAVA_FLOAT_UNALIGNED, ((long) row * FACTS + index) * Float.BYTES);
    }

    private void setFact(int row, int index, double value) {
        facts.setAtIndex(ValueLayout.JAVA_FLOAT, (long) row * FACTS + index, (float) value);
    }

    private void encodeStep(FloatVectorValues vectors, int from, IORunnable checkAborted)
            throws IOException {
        var centered = new double[rowBytes];
        var rounded = new short[rowBytes];
        var planes = new short[rowBytes / Short.BYTES];
        int to = from + Math.min(STEP_ROWS, vectors.size() - from);
        for (int row = from; row < to; row++) {
            checkAborted.run();
            encode(row, vectors.vectorValue(row), centered, rounded, planes);
        }
    }

    private void encode(
            int row, float[] vector, double[] centered, short[] rounded, short[] planes) {
        subtractCenter(vector, centered);
        double step = largestMagnitude(centered) / CodeKernel.CODE_MAX;
        setFact(row, STEP, step);
        setFact(row, ERROR, step * round(centered, step == 0 ? 0 : 1 / step, rounded));
        setFact(row, INVERSE_NORM, 1 / Math.sqrt(dot(vector, vector)));
        setFact(row, ALONG_CENTER, dot(vector, center) * inverseCenterNorm);
        // A row at the center keeps zeros for the other floats.
        if (step > 0) setCodeFacts(row, step, rounded);
        CodeKernel.pack(rounded, planes);
        MemorySegment.copy(
                planes, 0, codes, ValueLayout.JAVA_SHORT, (long) row * rowBytes, planes.length);
    }

    private void setCodeFacts(int row, double step, short[] rounded) {
        long squares = 0;
        long highSquares = 0;
        long products = 0;
        for (short code : rounded) {
            long high = CodeKernel.highDigit(code);
            squares += (long) code * code;
            highSquares += high * high;
            products += high * code;
        }
        double radius = step * Math.sqrt((double) squares);
        double highFactor = (double) squares / products;
        double relativeErrorSquared = highFactor * highSquares / products - 1;
        setFact(row, RADIUS, radius);
        setFact(row, COARSE_STEP, step * highFactor);
        setFact(
                row,
                COARSE_PROJECTION_MAX,
                radius * (1 - COARSE_RESOLUTION * relativeErrorSquared / 2));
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
        return Math.ceilDiv(dimension, CodeKernel.PADDING) * CodeKernel.PADDING;
    }
}
