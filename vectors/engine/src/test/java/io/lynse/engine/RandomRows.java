package io.lynse.engine;

import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates random vectors, fields and ids. */
public final class RandomRows {

    private RandomRows() {}

    /**
     * Returns a vector of multiples of 1/8, so that ties are frequent. Some components have an
     * offset too small for float16. Every sum is exact in double, in any order.
     */
    public static float[] vector(Random random, int dimension) {
        var vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            vector[i] = (random.nextInt(33) - 16) / 8f;
            if (random.nextInt(16) == 0) vector[i] += 0x1p-16f;
        }
        return vector;
    }

    /** Rounds and packs rows as a client that sends float16 does. */
    public static Vectors toFloat16(float[]... rows) {
        var data =
                ByteBuffer.allocate(rows.length * rows[0].length * Short.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (float[] row : rows) {
            for (float element : row) data.putShort(Float.floatToFloat16(element));
        }
        return new Vectors(rows.length, rows[0].length, ElementType.FLOAT16, data.flip());
    }

    public static Fields fields(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> Fields.EMPTY;
            case 1 -> Fields.of(Map.of("n", random.nextLong()));
            case 2 ->
                    Fields.of(
                            Map.of("text", "é" + random.nextInt(), "list", List.of(1L, true, "x")));
            default ->
                    Fields.of(
                            Map.of("f" + random.nextInt(3), Map.of("inner", random.nextDouble())));
        };
    }

    /**
     * Returns up to eleven distinct integer and string ids in random order. Most come from a pool
     * of a few hundred, so they recur.
     */
    public static List<RowId> distinctIds(Random random) {
        var ids = new HashSet<RowId>();
        int count = random.nextInt(12);
        while (ids.size() < count) {
            RowId id =
                    switch (random.nextInt(5)) {
                        case 0 -> RowId.of("row-" + random.nextInt(150));
                        case 1 -> RowId.of(random.nextLong() >>> 1 & ~(1L << 62));
                        default -> RowId.of((long) random.nextInt(400));
                    };
            if (id instanceof RowId.IntId(long value) && value > 1L << 61) {
                id = RowId.of(value >>> 20);
            }
            ids.add(id);
        }
        var shuffled = new ArrayList<>(ids);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }
}
