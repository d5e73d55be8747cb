package io.lynse.engine.vector.graph.scoring;

import io.lynse.engine.derived.lifecycle.BuildThreads;
import io.lynse.engine.vector.offheap.HugePages;
import io.lynse.engine.vector.offheap.Libc;
import io.lynse.engine.vector.offheap.OffHeap;
import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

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

    public static final int CACHE_LINE_BYTES = 64;

    /** High digits rank squared distances that exceed this multiple of their squared error. */
    private static final double COARSE_RESOLUTION = 16;

    private static final int CENTER_SAMPLES = 127;

    /** The number of consecutive rows that one thread quantizes. */
    private static final int STEP_ROWS = 2_048;

    // The floats of a row. They lie within one cache line.
    private static final int STEP = 0;
    private static final int RADIUS = 1;
    private static final int ERROR = 2;
    private static final int INVERSE_NORM = 3;
    private static final int ALONG_CENTER = 4;
    private static final int COARSE_STEP = 5;
    private static final int COARSE_PROJECTION_MAX = 6;
    private static final int SIGN_STEP = 7;
    private static final int FACTS = 8;
    public static final int FACT_BYTES = FACTS * Float.BYTES;

    /** One read covers rows that are at most this far apart. */
    private static final int READ_GAP_BYTES = 8 << 10;

    private final @Nullable Arena arena;
    private final Metric metric;
    private final float[] center;
    private final double inverseCenterNorm;
    private final int rowBytes;
    private final @Nullable SignCodes signs;
    private final MemorySegment codes;
    private final MemorySegment storedCodes;
    private final MemorySegment facts;

    /**
     * @param arena closed with the codes, or null if the memory has another owner
     */
    public GraphCodes(
            @Nullable Arena arena,
            Metric metric,
            float[] center,
            MemorySegment codes,
            MemorySegment facts,
            @Nullable SignCodes signs) {
        this.arena = arena;
        this.metric = metric;
        this.center = center;
        double centerSquares = dot(center, center);
        inverseCenterNorm = centerSquares == 0 ? 0 : 1 / Math.sqrt(centerSquares);
        rowBytes = rowBytes(center.length);
        this.codes = HugePages.plain(codes);
        this.facts = HugePages.plain(facts);
        storedCodes = codes;
        this.signs = signs;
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
     * @param checkAborted throws to cancel the work, on any of the threads
     */
    public static GraphCodes of(
            FloatVectorValues vectors, Metric metric, int threads, IORunnable checkAborted)
            throws IOException {
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        Arena arena = Arena.ofShared();
        try {
            int rows = vectors.size();
            MemorySegment memory =
                    HugePages.allocate(arena, bytes(rows, vectors.dimension()), CACHE_LINE_BYTES);
            long codeBytes = (long) rows * rowBytes(vectors.dimension());
            var result =
                    new GraphCodes(
                            arena,
                            metric,
                            center(vectors, metric),
                            memory.asSlice(0, codeBytes),
                            memory.asSlice(codeBytes),
                            null);
            var copies = new ArrayList<>(List.of(vectors));
            while (copies.size() < threads) copies.add(vectors.copy());
            BuildThreads.runOnce(
                    copies,
                    Math.ceilDiv(vectors.size(), STEP_ROWS),
                    (values, step) -> {
                        int from = step * STEP_ROWS;
                        result.encodeRows(values, from, from, Math.min(STEP_ROWS, rows - from));
                    },
                    checkAborted);
            return result;
        } catch (IOException | RuntimeException | Error failure) {
            arena.close();
            throw failure;
        }
    }

    @Override
    public void close() {
        if (arena != null) arena.close();
    }

    public Metric metric() {
        return metric;
    }

    float[] center() {
        return center;
    }

    /** Returns the signs if searches should read them first, because the codes may be on disk. */
    @Nullable SignCodes signs() {
        return signs;
    }

    /** Like {@link #step}, for the {@link #signs}. */
    double signStep(int row) {
        return fact(row, SIGN_STEP);
    }

    /** Starts to read the codes of some rows in parallel, unless they seem to be in memory. */
    public void prefetch(int[] rows, int count) {
        if (!storedCodes.isMapped() || !HugePages.HAS_LIBC || count == 0) return;
        if (isCached(rows[count / 2]) && isCached(rows[count - 1])) return;
        int gapMax = 1 + READ_GAP_BYTES / rowBytes;
        for (int i = 0; i < count; i++) {
            long first = rows[i];
            while (i + 1 < count && rows[i + 1] > rows[i] && rows[i + 1] - rows[i] <= gapMax) i++;
            Libc.advise(
                    codes.address() + first * rowBytes,
                    (rows[i] - first + 1) * rowBytes,
                    Libc.MADV_WILLNEED);
        }
    }

    private boolean isCached(int row) {
        return storedCodes.asSlice((long) row * rowBytes, rowBytes).isLoaded();
    }

    public MemorySegment facts() {
        return facts;
    }

    public MemorySegment codes() {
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
    public double step(int row) {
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
    public static double dot(float[] a, float[] b) {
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
        return OffHeap.of(facts)
                .get(ValueLayout.JAVA_FLOAT_UNALIGNED, ((long) row * FACTS + index) * Float.BYTES);
    }

    private void setFact(int row, int index, double value) {
        facts.setAtIndex(ValueLayout.JAVA_FLOAT, (long) row * FACTS + index, (float) value);
    }

    /** Quantizes consecutive vectors into zeroed memory. */
    public void encodeRows(FloatVectorValues vectors, int firstVector, int firstRow, int count)
            throws IOException {
        var centered = new double[rowBytes];
        var rounded = new short[rowBytes];
        var planes = new short[rowBytes / Short.BYTES];
        var rotated = new float[rowBytes];
        for (int i = 0; i < count; i++) {
            int row = firstRow + i;
            encode(row, vectors.vectorValue(firstVector + i), centered, rounded, planes);
            if (signs != null) setFact(row, SIGN_STEP, signs.encode(row, centered, rotated));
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

    public static float[] center(FloatVectorValues vectors, Metric metric) throws IOException {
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

    public static int rowBytes(int dimension) {
        return Math.ceilDiv(dimension, CodeKernel.PADDING) * CodeKernel.PADDING;
    }
}
