package io.lynse.engine.vector.kernels;

import org.apache.lucene.store.DataInput;
import org.apache.lucene.store.DataOutput;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * The vectors of a segment, quantized to one byte per component, with the quantization error of
 * each row.
 *
 * <p>A row x is stored relative to the segment's mean: {@code x - mean = scale * codes + loss},
 * with codes from -127 to 127. Subtracting the mean costs nothing during a scan, and it preserves
 * precision for data that is far from the origin. The mean is estimated from a sample, because any
 * offset gives correct results.
 *
 * <p>Rows are stored in groups of G rows, where G is the number of lanes in a vector of shorts
 * ({@link Lanes#GROUP_ROWS}). Each group is transposed: it stores one component of all its rows,
 * then the next component. A kernel therefore never adds across lanes, the dimension need not be
 * padded to the vector length, and a group is read sequentially. With the dimension zero-padded to
 * a multiple of 8, a group has this layout:
 *
 * <pre>
 * 0           codes     dimension x G bytes; row r is in lane 2r if r is below G/2, else 2r-G+1 (see DotKernels)
 * + dim * G   scale     G floats
 *             error     G floats   E in ScoreBound: norm of the loss, rounded up
 *             length    G floats   norm of scale * codes, rounded up
 *             squares   G ints     sum of the squared codes
 *             norm      G doubles  norm of x
 * </pre>
 *
 * The layout depends on the CPU. The stored form is the mean, as little-endian floats, and then all
 * groups.
 */
final class QuantizedVectors implements AutoCloseable {

    static final int CODE_MAX = 127;

    static final int SCALE = 0;
    static final int ERROR = Lanes.GROUP_ROWS * Float.BYTES;
    static final int LENGTH = 2 * ERROR;
    static final int SQUARES = 3 * ERROR;
    static final int NORM = 4 * ERROR;

    static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT.withOrder(Lanes.ORDER);
    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT.withOrder(Lanes.ORDER);
    static final ValueLayout.OfDouble DOUBLE = ValueLayout.JAVA_DOUBLE.withOrder(Lanes.ORDER);

    private static final int SAMPLE_ROWS = 1024;
    private static final int GROUPS_PER_CANCEL_CHECK = 256;
    private static final long CACHE_LINE = 64;
    private static final int COPY_BYTES = 64 << 10;

    private final Arena arena;
    private final MemorySegment memory;
    private final int rows;
    private final int dimension;
    private final float[] mean;

    private QuantizedVectors(Arena arena, int rows, float[] mean) {
        this.arena = arena;
        this.rows = rows;
        this.dimension = mean.length;
        this.mean = mean;
        this.memory = arena.allocate(Math.max(1, bytes(rows, dimension)), CACHE_LINE);
    }

    static long bytes(int rows, int dimension) {
        return groups(rows) * groupBytes(dimension);
    }

    /**
     * Quantizes a segment. Reads each row once, at about 0.4 us per row of 384 components after
     * warm-up.
     *
     * @param cancelled polled periodically for cancellation
     * @throws CancellationException if {@code stop} returns true
     */
    static QuantizedVectors of(SegmentVectors vectors, BooleanSupplier cancelled) {
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        var arena = Arena.ofShared();
        try {
            var quantized = new QuantizedVectors(arena, vectors.rows(), sampledMean(vectors));
            quantized.fill(vectors, cancelled);
            return quantized;
        } catch (Throwable failure) {
            arena.close();
            throw failure;
        }
    }

    static QuantizedVectors read(DataInput in, int rows, int dimension, Runnable checkCancelled)
            throws IOException {
        var mean = new float[dimension];
        in.readFloats(mean, 0, dimension);
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        var arena = Arena.ofShared();
        try {
            var quantized = new QuantizedVectors(arena, rows, mean);
            MemorySegment memory = quantized.memory;
            var buffer = new byte[COPY_BYTES];
            for (long at = 0; at < memory.byteSize(); at += COPY_BYTES) {
                checkCancelled.run();
                int length = (int) Math.min(COPY_BYTES, memory.byteSize() - at);
                in.readBytes(buffer, 0, length);
                MemorySegment.copy(buffer, 0, memory, ValueLayout.JAVA_BYTE, at, length);
            }
            return quantized;
        } catch (Throwable failure) {
            arena.close();
            throw failure;
        }
    }

    void write(DataOutput out, Runnable checkCancelled) throws IOException {
        for (float component : mean) out.writeInt(Float.floatToRawIntBits(component));
        var buffer = new byte[COPY_BYTES];
        for (long at = 0; at < memory.byteSize(); at += COPY_BYTES) {
            checkCancelled.run();
            int length = (int) Math.min(COPY_BYTES, memory.byteSize() - at);
            MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at, buffer, 0, length);
            out.writeBytes(buffer, length);
        }
    }

    /** Pads the dimension to whole blocks of the kernels. */
    static int paddedDimension(int dimension) {
        return Math.ceilDiv(dimension, DotKernels.BLOCK) * DotKernels.BLOCK;
    }

    /**
     * Returns a bound on the rounding error of a double-precision sum and the operations around it,
     * relative to the vector norms. The three sums of a cosine need {@code 3 n 2^-53}, and the rest
     * is a margin for other operations.
     */
    static double slack(int dimension) {
        return (4.0 * dimension + 64) * 0x1p-52;
    }

    MemorySegment memory() {
        return memory;
    }

    int rows() {
        return rows;
    }

    int dimension() {
        return dimension;
    }

    float[] mean() {
        return mean;
    }

    int groups() {
        return (int) groups(rows);
    }

    /** Returns the byte offset of a group. */
    long groupOffset(int group) {
        return group * groupBytes(dimension);
    }

    /** Returns the byte offset of a group's per-row statistics. */
    long statisticsOffset(int group) {
        return groupOffset(group) + (long) paddedDimension(dimension) * Lanes.GROUP_ROWS;
    }

    @Override
    public void close() {
        arena.close();
    }

    private static long groups(int rows) {
        return (rows + Lanes.GROUP_ROWS - 1L) / Lanes.GROUP_ROWS;
    }

    private static long groupBytes(int dimension) {
        return (long) Lanes.GROUP_ROWS
                * (paddedDimension(dimension) + 3 * Float.BYTES + Integer.BYTES + Double.BYTES);
    }

    private static float[] sampledMean(SegmentVectors vectors) {
        int dimension = vectors.dimension();
        int samples = Math.min(vectors.rows(), SAMPLE_ROWS);
        var row = new float[dimension];
        var sums = new double[dimension];
        for (int i = 0; i < samples; i++) {
            vectors.copyRow((int) ((long) i * vectors.rows() / samples), row);
            for (int j = 0; j < dimension; j++) sums[j] += row[j];
        }
        var mean = new float[dimension];
        for (int j = 0; j < dimension; j++) mean[j] = (float) (sums[j] / Math.max(1, samples));
        return mean;
    }

    private void fill(SegmentVectors vectors, BooleanSupplier cancelled) {
        var quantizer = new RowQuantizer(mean);
        var codes = new byte[paddedDimension(dimension) * Lanes.GROUP_ROWS];
        for (int group = 0; group < groups(); group++) {
            if (group % GROUPS_PER_CANCEL_CHECK == 0 && cancelled.getAsBoolean()) {
                throw new CancellationException("quantization was cancelled");
            }
            int first = group * Lanes.GROUP_ROWS;
            int count = Math.min(Lanes.GROUP_ROWS, rows - first);
            // The rows that pad the last group must stay zero.
            if (count < Lanes.GROUP_ROWS) Arrays.fill(codes, (byte) 0);
            for (int i = 0; i < count; i++) {
                vectors.copyRow(first + i, quantizer.row());
                quantizer.quantize();
                quantizer.scatter(codes, lane(i));
                writeStatistics(quantizer, statisticsOffset(group), i);
            }
            MemorySegment.copy(
                    codes, 0, memory, ValueLayout.JAVA_BYTE, groupOffset(group), codes.length);
        }
    }

    private void writeStatistics(RowQuantizer row, long offset, int i) {
        memory.set(FLOAT, offset + SCALE + (long) i * Float.BYTES, row.scale());
        memory.set(FLOAT, offset + ERROR + (long) i * Float.BYTES, row.error());
        memory.set(FLOAT, offset + LENGTH + (long) i * Float.BYTES, row.length());
        memory.set(INT, offset + SQUARES + (long) i * Integer.BYTES, row.squares());
        memory.set(DOUBLE, offset + NORM + (long) i * Double.BYTES, row.norm());
    }

    private static int lane(int row) {
        int half = Lanes.GROUP_ROWS / 2;
        return row < half ? 2 * row : 2 * (row - half) + 1;
    }
}
