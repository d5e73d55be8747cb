package io.lynse.engine.vector.codes;

import static jdk.incubator.vector.VectorOperators.ASHR;
import static jdk.incubator.vector.VectorOperators.GE;
import static jdk.incubator.vector.VectorOperators.I2F;
import static jdk.incubator.vector.VectorOperators.LSHL;
import static jdk.incubator.vector.VectorOperators.LSHR;

import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The Vector API kernel. A table lookup is one byte shuffle. Keep the methods small: C2 stops
 * inlining at a node limit, and every vector is then boxed.
 */
@SuppressWarnings("NarrowCalculation") // A loop is measurably faster with an int offset.
final class SimdBlockKernel implements BlockKernel {

    private static final VectorShape SHAPE =
            VectorShape.forBitSize(Math.min(512, VectorShape.preferredShape().vectorBitSize()));
    private static final VectorSpecies<Byte> BYTES = VectorSpecies.of(byte.class, SHAPE);
    private static final VectorSpecies<Short> SHORTS = VectorSpecies.of(short.class, SHAPE);
    private static final VectorSpecies<Integer> INTS = VectorSpecies.of(int.class, SHAPE);
    private static final VectorSpecies<Float> FLOATS = VectorSpecies.of(float.class, SHAPE);
    private static final ByteVector NIBBLE = ByteVector.broadcast(BYTES, (byte) 15);

    /** The entries of this many columns fit in an unsigned short. */
    private static final int COLUMNS_PER_PASS = 256;

    @Override
    public void lookUp(
            MemorySegment blocks, long offset, int columns, byte[] tables, float[] sums) {
        Arrays.fill(sums, 0);

        for (int from = 0; from < columns; from += COLUMNS_PER_PASS) {
            int to = Math.min(columns, from + COLUMNS_PER_PASS);
            for (int position = 0; position < ROWS; position += BYTES.length()) {
                addEntries(blocks, offset, tables, from, to, position, sums);
            }
        }
    }

    /**
     * Accumulates pairs of bytes as shorts, and their high bytes separately. The sums of the low
     * bytes are derived at the end, and are exact although the shorts wrap around.
     */
    private static void addEntries(
            MemorySegment blocks,
            long offset,
            byte[] tables,
            int from,
            int to,
            int position,
            float[] sums) {
        ShortVector both = ShortVector.zero(SHORTS);
        ShortVector high = both;
        for (int column = from; column < to; column++) {
            ByteVector codes =
                    ByteVector.fromMemorySegment(
                            BYTES,
                            blocks,
                            offset + (column * ROWS + position),
                            ByteOrder.LITTLE_ENDIAN);
            ByteVector shifted = codes.reinterpretAsInts().lanewise(LSHR, 4).reinterpretAsBytes();
            int table = column * 2 * TABLE_SIZE;
            ByteVector first =
                    codes.and(NIBBLE).selectFrom(ByteVector.fromArray(BYTES, tables, table));
            ByteVector second =
                    shifted.and(NIBBLE)
                            .selectFrom(ByteVector.fromArray(BYTES, tables, table + TABLE_SIZE));
            ShortVector pairs = first.add(second).reinterpretAsShorts();
            both = both.add(pairs);
            high = high.add(pairs.lanewise(LSHR, 8));
        }
        IntVector even = both.sub(high.lanewise(LSHL, 8)).reinterpretAsInts();
        IntVector odd = high.reinterpretAsInts();
        int row = position / 4;
        add(even.and(0xFFFF), sums, row);
        add(odd.and(0xFFFF), sums, row + 16);
        add(even.lanewise(LSHR, 16), sums, row + 32);
        add(odd.lanewise(LSHR, 16), sums, row + 48);
    }

    @Override
    public void multiply(MemorySegment blocks, long offset, int[] query, float[] sums) {
        Arrays.fill(sums, 0);
        for (int position = 0; position < ROWS; position += BYTES.length()) {
            addProducts(blocks, offset, query, position, sums);
        }
    }

    private static void addProducts(
            MemorySegment blocks, long offset, int[] query, int position, float[] sums) {
        IntVector a = IntVector.zero(INTS);
        IntVector b = a;
        IntVector c = a;
        IntVector d = a;
        for (int i = 0; i < query.length; i++) {
            IntVector codes =
                    ByteVector.fromMemorySegment(
                                    BYTES,
                                    blocks,
                                    offset + (i * ROWS + position),
                                    ByteOrder.LITTLE_ENDIAN)
                            .reinterpretAsInts();
            IntVector component = IntVector.broadcast(INTS, query[i]);
            a = a.add(codes.lanewise(LSHL, 24).lanewise(ASHR, 24).mul(component));
            b = b.add(codes.lanewise(LSHL, 16).lanewise(ASHR, 24).mul(component));
            c = c.add(codes.lanewise(LSHL, 8).lanewise(ASHR, 24).mul(component));
            d = d.add(codes.lanewise(ASHR, 24).mul(component));
        }
        int row = position / 4;
        add(a, sums, row);
        add(b, sums, row + 16);
        add(c, sums, row + 32);
        add(d, sums, row + 48);
    }

    private static void add(IntVector values, float[] sums, int row) {
        FloatVector.fromArray(FLOATS, sums, row).add(values.convert(I2F, 0)).intoArray(sums, row);
    }

    @Override
    public long select(
            ScoreEstimator estimator,
            float[] sums,
            MemorySegment blocks,
            long factors,
            float threshold) {
        long selected = 0;
        for (int row = 0; row < ROWS; row += FLOATS.length()) {
            long at = factors + (long) row * Float.BYTES;
            FloatVector bias =
                    FloatVector.fromMemorySegment(
                            FLOATS,
                            blocks,
                            ScoreEstimator.BIAS * Float.BYTES + at,
                            ByteOrder.LITTLE_ENDIAN);
            FloatVector error =
                    FloatVector.fromMemorySegment(
                            FLOATS,
                            blocks,
                            ScoreEstimator.ERROR * Float.BYTES + at,
                            ByteOrder.LITTLE_ENDIAN);
            FloatVector upperBound =
                    FloatVector.fromArray(FLOATS, sums, row)
                            .mul(estimator.step())
                            .add(estimator.base())
                            .mul(
                                    FloatVector.fromMemorySegment(
                                            FLOATS, blocks, at, ByteOrder.LITTLE_ENDIAN))
                            .add(bias.mul(estimator.biasWeight()))
                            .add(error.mul(estimator.errorWeight()));
            selected |= upperBound.compare(GE, threshold).toLong() << row;
        }
        return selected;
    }
}
