package io.lynse.engine.crash;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.RandomRowChanges;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WriteKind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * A deterministic mixed workload. The next operation depends only on the seed, the incarnation (how
 * often the engine has been opened) and the earlier operations. The operations that each
 * incarnation completed therefore determine every row. An operation lost in a crash is not
 * repeated, because the next incarnation generates a different one for that LSN.
 *
 * @param seed the seed of the whole scenario
 */
record Workload(long seed) {

    /**
     * A vector of this dimension takes 32 KiB, so a few dozen rows make a multi-frame log entry.
     */
    static final int WIDE_DIMENSION = 8_192;

    private static final int COLLECTIONS_MAX = 7;

    Op next(int incarnation, NaiveEngine model) {
        long lsn = model.lsn() + 1;
        var random =
                new Random((seed * 31 + incarnation) * 1_000_003L + lsn * 0x9E37_79B9_7F4A_7C15L);
        if (!model.hasDatabase) return new Op.CreateDb();
        if (model.collections.values().stream()
                .noneMatch(collection -> collection.dimension == WIDE_DIMENSION)) {
            return create(lsn, WIDE_DIMENSION, ElementType.FLOAT32);
        }
        int count = model.collections.size();
        if (count < 3 || count < COLLECTIONS_MAX && random.nextInt(8) == 0) {
            return create(lsn, random);
        }
        NaiveEngine.ModelCollection collection =
                List.copyOf(model.collections.values()).get(random.nextInt(count));
        if (collection.dimension == WIDE_DIMENSION) return wideOperation(collection, lsn, random);
        if (random.nextInt(4) == 0)
            return new Op.Attachment(
                    collection.id, AttachmentChange.random(random, collection.rows));
        int kind = random.nextInt(32);
        if (kind >= 27 && collection.dimension > 0) {
            RowChange change = RandomRowChanges.next(random, collection.rows, collection.dimension);
            long clock = change instanceof RowChange.Patch ? 0 : lsn << 16;
            return new Op.Attachment(collection.id, new AttachmentChange.ChangeRows(change, clock));
        }
        return switch (kind) {
            case 0, 3 ->
                    count > 3
                            ? new Op.Drop(collection.id)
                            : new Op.Describe(collection.id, "said at " + lsn);
            case 1, 2 -> new Op.Purge(collection.id);
            // Rejected, unless it is the first write.
            case 19 ->
                    write(
                            collection,
                            WriteKind.UPSERT,
                            ids(collection, random),
                            collection.dimension + 1,
                            lsn,
                            random);
            case 4, 5, 6, 7 ->
                    write(
                            collection,
                            WriteKind.ADD,
                            null,
                            dimension(collection, random),
                            lsn,
                            random);
            // Sometimes rejected for an existing id.
            case 8, 9, 10, 11 ->
                    write(
                            collection,
                            WriteKind.ADD,
                            ids(collection, random),
                            dimension(collection, random),
                            lsn,
                            random);
            case 12, 13, 14, 15, 16 ->
                    new Op.SetTombstones(collection.id, ids(collection, random), true);
            case 17, 18 -> new Op.SetTombstones(collection.id, ids(collection, random), false);
            default ->
                    write(
                            collection,
                            WriteKind.UPSERT,
                            ids(collection, random),
                            dimension(collection, random),
                            lsn,
                            random);
        };
    }

    private static Op create(long lsn, Random random) {
        int dimension = random.nextInt(3) > 0 ? 0 : 1 + random.nextInt(24);
        return create(
                lsn, dimension, random.nextInt(4) == 0 ? ElementType.FLOAT16 : ElementType.FLOAT32);
    }

    /** Uses the LSN as the collection id, because both must increase. */
    private static Op create(long lsn, int dimension, ElementType elements) {
        return new Op.Create(new CollectionId(lsn), dimension, elements);
    }

    private static Op wideOperation(
            NaiveEngine.ModelCollection collection, long lsn, Random random) {
        int rows = random.nextInt(3) == 0 ? 35 + random.nextInt(70) : 1 + random.nextInt(2);
        var ids = new ArrayList<RowId>();
        int first = random.nextInt(120);
        for (int i = 0; i < rows; i++) ids.add(RowId.of(first + i));
        return switch (random.nextInt(8)) {
            case 0 -> new Op.SetTombstones(collection.id, ids, true);
            case 1 -> new Op.SetTombstones(collection.id, ids, false);
            case 2 -> new Op.Purge(collection.id);
            default -> write(collection, WriteKind.UPSERT, ids, WIDE_DIMENSION, lsn, random);
        };
    }

    private static Op write(
            NaiveEngine.ModelCollection collection,
            WriteKind kind,
            @Nullable List<RowId> ids,
            int dimension,
            long lsn,
            Random random) {
        int rows = ids == null ? 1 + random.nextInt(15) : ids.size();
        var vectors = new float[rows][];
        var fields = new ArrayList<@Nullable Fields>();
        boolean anyFields = random.nextInt(3) > 0;
        for (int row = 0; row < rows; row++) {
            vectors[row] = vector(dimension, random);
            if (anyFields) fields.add(random.nextInt(4) == 0 ? null : fields(random));
        }
        // Clock values increase with the LSN, so that row order equals operation order.
        return new Op.Write(
                collection.id, kind, ids, vectors, fields, lsn << 16 | random.nextInt(1 << 8));
    }

    private static int dimension(NaiveEngine.ModelCollection collection, Random random) {
        return collection.dimension > 0 ? collection.dimension : 1 + random.nextInt(24);
    }

    /**
     * Returns a vector of multiples of 1/8 between -2 and 2. They are exact in float16, and their
     * dot products are exact in double in any summation order.
     */
    static float[] vector(int dimension, Random random) {
        var vector = new float[dimension];
        for (int i = 0; i < dimension; i++) vector[i] = (random.nextInt(33) - 16) / 8f;
        return vector;
    }

    private static List<RowId> ids(NaiveEngine.ModelCollection collection, Random random) {
        Set<RowId> ids = new LinkedHashSet<>();
        int count = 1 + random.nextInt(12);
        while (ids.size() < count) {
            ids.add(
                    switch (random.nextInt(6)) {
                        case 0 -> RowId.of("row-" + random.nextInt(60));
                        // Usually a new id.
                        case 1 -> RowId.of(collection.rows.maxId() + 1 + random.nextInt(20));
                        case 2 -> RowId.of(1_000_000_000L + random.nextInt(40));
                        default -> RowId.of((long) random.nextInt(250));
                    });
        }
        return List.copyOf(ids);
    }

    private static Fields fields(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> Fields.EMPTY;
            case 1 -> Fields.of(Map.of("n", random.nextLong()));
            case 2 -> {
                // Key order affects the encoding, and the order of Map.of differs between JVMs.
                var two = new LinkedHashMap<String, Object>();
                two.put("text", "é" + random.nextInt());
                two.put("list", List.of(1L, true, "x"));
                yield Fields.of(two);
            }
            default ->
                    Fields.of(
                            Map.of("f" + random.nextInt(3), Map.of("inner", random.nextDouble())));
        };
    }
}
