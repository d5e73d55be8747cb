package io.lynse.engine.vector.kernels;

import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * The Vector API kernel for float32 rows. It processes tiles of four rows by two queries, with one
 * accumulator per pair. Eight accumulators hide the multiply-add latency and, with the operands,
 * still fit in sixteen registers. Keep the methods small: unless the compiler inlines each into one
 * loop, the vectors are boxed and the scan is 20 to 100 times slower.
 */
final class SimdKernel implements ScanKernel {

    private static final VectorSpecies<Float> SPECIES = FloatVector.SPECIES_PREFERRED;
    private static final int LANES = SPECIES.length();
    private static final ByteOrder LITTLE = ByteOrder.LITTLE_ENDIAN;
    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(LITTLE);
    private static final int ROWS = 4;

    @Override
    public void innerProducts(
            MemorySegment rows, long from, int count, float[][] queries, float[][] out) {
        int q = 0;
        for (; q + 1 < queries.length; q += 2) {
            dotPair(rows, from, count, queries[q], queries[q + 1], out[q], out[q + 1]);
        }
        if (q < queries.length) dotOne(rows, from, count, queries[q], out[q]);
    }

    @Override
    public void squaredDistances(
            MemorySegment rows, long from, int count, float[][] queries, float[][] out) {
        int q = 0;
        for (; q + 1 < queries.length; q += 2) {
            squarePair(rows, from, count, queries[q], queries[q + 1], out[q], out[q + 1]);
        }
        if (q < queries.length) squareOne(rows, from, count, queries[q], out[q]);
    }

    private static void dotPair(
            MemorySegment rows,
            long from,
            int count,
            float[] p,
            float[] q,
            float[] outP,
            float[] outQ) {
        long rowBytes = (long) p.length * Float.BYTES;
        int r = 0;
        for (; r + ROWS <= count; r += ROWS) dot4x2(rows, from + r * rowBytes, p, q, outP, outQ, r);
        for (; r < count; r++) {
            outP[r] = dot(rows, from + r * rowBytes, p);
            outQ[r] = dot(rows, from + r * rowBytes, q);
        }
    }

    private static void dotOne(
            MemorySegment rows, long from, int count, float[] query, float[] out) {
        long rowBytes = (long) query.length * Float.BYTES;
        int r = 0;
        for (; r + ROWS <= count; r += ROWS) dot4x1(rows, from + r * rowBytes, query, out, r);
        for (; r < count; r++) out[r] = dot(rows, from + r * rowBytes, query);
    }

    private static void squarePair(
            MemorySegment rows,
            long from,
            int count,
            float[] p,
            float[] q,
            float[] outP,
            float[] outQ) {
        long rowBytes = (long) p.length * Float.BYTES;
        int r = 0;
        for (; r + ROWS <= count; r += ROWS) {
            square4x2(rows, from + r * rowBytes, p, q, outP, outQ, r);
        }
        for (; r < count; r++) {
            outP[r] = square(rows, from + r * rowBytes, p);
            outQ[r] = square(rows, from + r * rowBytes, q);
        }
    }

    private static void squareOne(
            MemorySegment rows, long from, int count, float[] query, float[] out) {
        long rowBytes = (long) query.length * Float.BYTES;
        int r = 0;
        for (; r + ROWS <= count; r += ROWS) square4x1(rows, from + r * rowBytes, query, out, r);
        for (; r < count; r++) out[r] = square(rows, from + r * rowBytes, query);
    }

    private static void dot4x2(
            MemorySegment rows,
            long offset,
            float[] p,
            float[] q,
            float[] outP,
            float[] outQ,
            int r) {
        int dimension = p.length;
        int vectorBound = SPECIES.loopBound(dimension);
        long rowBytes = (long) dimension * Float.BYTES;
        FloatVector p0 = FloatVector.zero(SPECIES);
        FloatVector p1 = p0;
        FloatVector p2 = p0;
        FloatVector p3 = p0;
        FloatVector q0 = p0;
        FloatVector q1 = p0;
        FloatVector q2 = p0;
        FloatVector q3 = p0;
        for (int i = 0; i < vectorBound; i += LANES) {
            FloatVector x = FloatVector.fromArray(SPECIES, p, i);
            FloatVector y = FloatVector.fromArray(SPECIES, q, i);
            long byteOffset = offset + (long) i * Float.BYTES;
            FloatVector row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset, LITTLE);
            p0 = MultiplyAdd.of(row, x, p0);
            q0 = MultiplyAdd.of(row, y, q0);
            row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset + rowBytes, LITTLE);
            p1 = MultiplyAdd.of(row, x, p1);
            q1 = MultiplyAdd.of(row, y, q1);
            row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset + 2 * rowBytes, LITTLE);
            p2 = MultiplyAdd.of(row, x, p2);
            q2 = MultiplyAdd.of(row, y, q2);
            row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset + 3 * rowBytes, LITTLE);
            p3 = MultiplyAdd.of(row, x, p3);
            q3 = MultiplyAdd.of(row, y, q3);
        }
        outP[r] = p0.reduceLanes(VectorOperators.ADD) + dotTail(rows, offset, p, vectorBound);
        outP[r + 1] =
                p1.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + rowBytes, p, vectorBound);
        outP[r + 2] =
                p2.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + 2 * rowBytes, p, vectorBound);
        outP[r + 3] =
                p3.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + 3 * rowBytes, p, vectorBound);
        outQ[r] = q0.reduceLanes(VectorOperators.ADD) + dotTail(rows, offset, q, vectorBound);
        outQ[r + 1] =
                q1.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + rowBytes, q, vectorBound);
        outQ[r + 2] =
                q2.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + 2 * rowBytes, q, vectorBound);
        outQ[r + 3] =
                q3.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + 3 * rowBytes, q, vectorBound);
    }

    private static void dot4x1(MemorySegment rows, long offset, float[] query, float[] out, int r) {
        int dimension = query.length;
        int vectorBound = SPECIES.loopBound(dimension);
        long rowBytes = (long) dimension * Float.BYTES;
        FloatVector a = FloatVector.zero(SPECIES);
        FloatVector b = a;
        FloatVector c = a;
        FloatVector d = a;
        for (int i = 0; i < vectorBound; i += LANES) {
            FloatVector x = FloatVector.fromArray(SPECIES, query, i);
            long byteOffset = offset + (long) i * Float.BYTES;
            a =
                    MultiplyAdd.of(
                            FloatVector.fromMemorySegment(SPECIES, rows, byteOffset, LITTLE), x, a);
            b =
                    MultiplyAdd.of(
                            FloatVector.fromMemorySegment(
                                    SPECIES, rows, byteOffset + rowBytes, LITTLE),
                            x,
                            b);
            c =
                    MultiplyAdd.of(
                            FloatVector.fromMemorySegment(
                                    SPECIES, rows, byteOffset + 2 * rowBytes, LITTLE),
                            x,
                            c);
            d =
                    MultiplyAdd.of(
                            FloatVector.fromMemorySegment(
                                    SPECIES, rows, byteOffset + 3 * rowBytes, LITTLE),
                            x,
                            d);
        }
        out[r] = a.reduceLanes(VectorOperators.ADD) + dotTail(rows, offset, query, vectorBound);
        out[r + 1] =
                b.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + rowBytes, query, vectorBound);
        out[r + 2] =
                c.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + 2 * rowBytes, query, vectorBound);
        out[r + 3] =
                d.reduceLanes(VectorOperators.ADD)
                        + dotTail(rows, offset + 3 * rowBytes, query, vectorBound);
    }

    private static float dot(MemorySegment rows, long offset, float[] query) {
        int vectorBound = SPECIES.loopBound(query.length);
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int i = 0; i < vectorBound; i += LANES) {
            FloatVector row =
                    FloatVector.fromMemorySegment(
                            SPECIES, rows, offset + (long) i * Float.BYTES, LITTLE);
            sum = MultiplyAdd.of(row, FloatVector.fromArray(SPECIES, query, i), sum);
        }
        return sum.reduceLanes(VectorOperators.ADD) + dotTail(rows, offset, query, vectorBound);
    }

    private static float dotTail(MemorySegment rows, long offset, float[] query, int from) {
        float sum = 0;
        for (int i = from; i < query.length; i++) {
            sum += rows.get(FLOAT, offset + (long) i * Float.BYTES) * query[i];
        }
        return sum;
    }

    private static void square4x2(
            MemorySegment rows,
            long offset,
            float[] p,
            float[] q,
            float[] outP,
            float[] outQ,
            int r) {
        int dimension = p.length;
        int vectorBound = SPECIES.loopBound(dimension);
        long rowBytes = (long) dimension * Float.BYTES;
        FloatVector p0 = FloatVector.zero(SPECIES);
        FloatVector p1 = p0;
        FloatVector p2 = p0;
        FloatVector p3 = p0;
        FloatVector q0 = p0;
        FloatVector q1 = p0;
        FloatVector q2 = p0;
        FloatVector q3 = p0;
        for (int i = 0; i < vectorBound; i += LANES) {
            FloatVector x = FloatVector.fromArray(SPECIES, p, i);
            FloatVector y = FloatVector.fromArray(SPECIES, q, i);
            long byteOffset = offset + (long) i * Float.BYTES;
            FloatVector row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset, LITTLE);
            p0 = addSquare(row, x, p0);
            q0 = addSquare(row, y, q0);
            row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset + rowBytes, LITTLE);
            p1 = addSquare(row, x, p1);
            q1 = addSquare(row, y, q1);
            row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset + 2 * rowBytes, LITTLE);
            p2 = addSquare(row, x, p2);
            q2 = addSquare(row, y, q2);
            row = FloatVector.fromMemorySegment(SPECIES, rows, byteOffset + 3 * rowBytes, LITTLE);
            p3 = addSquare(row, x, p3);
            q3 = addSquare(row, y, q3);
        }
        outP[r] = p0.reduceLanes(VectorOperators.ADD) + squareTail(rows, offset, p, vectorBound);
        outP[r + 1] =
                p1.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + rowBytes, p, vectorBound);
        outP[r + 2] =
                p2.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + 2 * rowBytes, p, vectorBound);
        outP[r + 3] =
                p3.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + 3 * rowBytes, p, vectorBound);
        outQ[r] = q0.reduceLanes(VectorOperators.ADD) + squareTail(rows, offset, q, vectorBound);
        outQ[r + 1] =
                q1.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + rowBytes, q, vectorBound);
        outQ[r + 2] =
                q2.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + 2 * rowBytes, q, vectorBound);
        outQ[r + 3] =
                q3.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + 3 * rowBytes, q, vectorBound);
    }

    private static void square4x1(
            MemorySegment rows, long offset, float[] query, float[] out, int r) {
        int dimension = query.length;
        int vectorBound = SPECIES.loopBound(dimension);
        long rowBytes = (long) dimension * Float.BYTES;
        FloatVector a = FloatVector.zero(SPECIES);
        FloatVector b = a;
        FloatVector c = a;
        FloatVector d = a;
        for (int i = 0; i < vectorBound; i += LANES) {
            FloatVector x = FloatVector.fromArray(SPECIES, query, i);
            long byteOffset = offset + (long) i * Float.BYTES;
            a = addSquare(FloatVector.fromMemorySegment(SPECIES, rows, byteOffset, LITTLE), x, a);
            b =
                    addSquare(
                            FloatVector.fromMemorySegment(
                                    SPECIES, rows, byteOffset + rowBytes, LITTLE),
                            x,
                            b);
            c =
                    addSquare(
                            FloatVector.fromMemorySegment(
                                    SPECIES, rows, byteOffset + 2 * rowBytes, LITTLE),
                            x,
                            c);
            d =
                    addSquare(
                            FloatVector.fromMemorySegment(
                                    SPECIES, rows, byteOffset + 3 * rowBytes, LITTLE),
                            x,
                            d);
        }
        out[r] = a.reduceLanes(VectorOperators.ADD) + squareTail(rows, offset, query, vectorBound);
        out[r + 1] =
                b.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + rowBytes, query, vectorBound);
        out[r + 2] =
                c.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + 2 * rowBytes, query, vectorBound);
        out[r + 3] =
                d.reduceLanes(VectorOperators.ADD)
                        + squareTail(rows, offset + 3 * rowBytes, query, vectorBound);
    }

    private static float square(MemorySegment rows, long offset, float[] query) {
        int vectorBound = SPECIES.loopBound(query.length);
        FloatVector sum = FloatVector.zero(SPECIES);
        for (int i = 0; i < vectorBound; i += LANES) {
            FloatVector row =
                    FloatVector.fromMemorySegment(
                            SPECIES, rows, offset + (long) i * Float.BYTES, LITTLE);
            sum = addSquare(row, FloatVector.fromArray(SPECIES, query, i), sum);
        }
        return sum.reduceLanes(VectorOperators.ADD) + squareTail(rows, offset, query, vectorBound);
    }

    private static FloatVector addSquare(FloatVector row, FloatVector query, FloatVector sum) {
        FloatVector difference = row.sub(query);
        return MultiplyAdd.of(difference, difference, sum);
    }

    private static float squareTail(MemorySegment rows, long offset, float[] query, int from) {
        float sum = 0;
        for (int i = from; i < query.length; i++) {
            float difference = rows.get(FLOAT, offset + (long) i * Float.BYTES) - query[i];
            sum += difference * difference;
        }
        return sum;
    }
}
