package io.lynse.engine.multivector;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.Engine;
import io.lynse.engine.ModelChecksum;
import io.lynse.engine.TestEngine;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.row.WriteKind;
import io.lynse.wire.EntryWire;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Runs random writes of multivectors on an engine and on a map, with flushes, compactions, restarts
 * and log replays in between. Reproduce a failure with {@code -Dlynse.seed=N}.
 */
class MultivectorPropertyIT {

    private static final int CATALOG_VERSION_OFFSET = 8;
    private static final int IDS = 12;
    private static final int STEPS = 100;
    private static final List<VectorField> FIELDS =
            List.of(field("a", 3, ElementType.FLOAT32), field("b", 5, ElementType.FLOAT16));

    @TempDir Path directory;

    /** The multivectors of each stored row by field, including the rows with a tombstone. */
    private final Map<Long, Map<String, List<List<Float>>>> model = new TreeMap<>();

    private final Set<Long> deleted = new HashSet<>();
    private Random random = new Random(0);
    private TestEngine engine;
    private CollectionId id;
    private long clock;

    @BeforeEach
    void open() {
        engine = new TestEngine(directory.resolve("node"));
        id = engine.create("c", 1, ElementType.FLOAT32);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + 2);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void matchesANaiveModel(long seed) {
        random = new Random(seed);
        FIELDS.forEach(this::define);
        for (int step = 0; step < STEPS; step++) {
            if (random.nextInt(8) == 0) {
                maintain(step);
            } else {
                write(random.nextLong(IDS));
            }
            compare(engine.engine());
        }
    }

    @Test
    void onlyMultivectorsNeedTheNewEntryTypesAndCatalogVersion() throws IOException {
        RowChange plain = replacement(0, VectorChanges.NONE);
        assertThat(apply(plain)).isEqualTo(EntryType.PUT_ROWS);
        assertThat(catalogVersion()).isEqualTo(4);

        assertThat(define(FIELDS.getFirst())).isEqualTo(EntryType.DEFINE_VECTOR_FIELD_V2);
        engine.reopen();

        assertThat(catalogVersion()).isEqualTo(6);
        assertThat(engine.engine().vectorFields(id)).containsExactly(FIELDS.getFirst());
        var named =
                new VectorChanges.Named("a", Vectors.of(new float[3]), ElementType.FLOAT32, true);
        var changes = new VectorChanges(null, List.of(named), List.of(), null);
        assertThat(apply(replacement(0, changes))).isEqualTo(EntryType.PUT_ROWS_V2);
        assertThat(apply(new RowChange.Patch(Ids.of(0), List.of(), List.of(changes), null)))
                .isEqualTo(EntryType.PATCH_ROWS_V2);
    }

    @Test
    void aReadLoadsOnlyTheRequestedMultivectors() {
        var large =
                new VectorChanges.Named(
                        "a", Vectors.of(new float[1_030][128]), ElementType.FLOAT32, true);
        apply(replacement(0, new VectorChanges(null, List.of(large), List.of(), null)));
        for (int flushes = 0; flushes < 2; flushes++) {
            assertThat(scan(engine.engine(), null, Set.of()).getFirst().contentBytes())
                    .isLessThan(100);
            assertThat(
                            scan(engine.engine(), null, Set.of("a"))
                                    .getFirst()
                                    .attachments()
                                    .multivector("a"))
                    .isEqualTo(large.vector());
            engine.engine().checkpoint();
        }
    }

    private void write(long row) {
        boolean isStored = model.containsKey(row);
        boolean isLive = isStored && !deleted.contains(row);
        Ids ids = Ids.of(row);
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                var fresh = new HashMap<String, List<List<Float>>>();
                apply(replacement(row, randomChanges(fresh)));
                model.put(row, fresh);
                deleted.remove(row);
            }
            case 2, 3 ->
                    apply(
                            new RowChange.Patch(
                                    ids, List.of(), List.of(randomChanges(row, isLive)), null));
            case 4 -> {
                var patch = new ChangeStep(ChangeStep.Kind.PATCH, List.of(), 0);
                List<VectorChanges> changes =
                        List.of(randomChanges(row, isLive), randomChanges(row, isLive));
                apply(
                        new RowChange.Sequence(
                                Ids.of(row, row), List.of(patch, patch), changes, 1, null));
            }
            case 5 -> {
                engine.upsert(id, ids, new float[] {random.nextInt(9)});
                model.putIfAbsent(row, new HashMap<>());
                deleted.remove(row);
            }
            case 6 -> {
                if (!isStored) return;
                var sparse = SparseVector.of(new long[] {random.nextInt(9)}, new float[] {1});
                var attach = new AttachmentChange.Sparse(ids.toList(), List.of(sparse));
                engine.apply(attach.type(), attach.message(id, TestEngine.requestId()));
            }
            default -> {
                engine.setDeleted(id, ids, isLive);
                if (isLive) deleted.add(row);
                else deleted.remove(row);
            }
        }
    }

    /** None of these steps may change the checksum that replicas compare, except a compaction. */
    private void maintain(int step) {
        if (random.nextInt(4) == 0) {
            engine.compact(id);
            model.keySet().removeAll(deleted);
            deleted.clear();
            return;
        }
        var checksum = ModelChecksum.reportedBy(engine.engine());
        switch (random.nextInt(4)) {
            case 0 -> engine.reopen();
            case 1 -> {
                Path copy = directory.resolve("copy" + step);
                LiveCopy.of(engine.engine().directory(), copy);
                try (var replayed = new TestEngine(copy)) {
                    compare(replayed.engine());
                }
            }
            default -> engine.engine().checkpoint();
        }
        assertThat(ModelChecksum.reportedBy(engine.engine())).isEqualTo(checksum);
    }

    private VectorChanges randomChanges(long row, boolean isLive) {
        return randomChanges(isLive ? Objects.requireNonNull(model.get(row)) : new HashMap<>());
    }

    /** Returns changes, and applies them to a row of the model. */
    private VectorChanges randomChanges(Map<String, List<List<Float>>> row) {
        var set = new ArrayList<VectorChanges.Named>();
        var remove = new ArrayList<String>();
        for (VectorField field : FIELDS) {
            int choice = random.nextInt(4);
            if (choice == 0) {
                remove.add(field.name());
                row.remove(field.name());
            } else if (choice > 1) {
                var matrix = new float[1 + random.nextInt(6)][field.dimension()];
                for (float[] vector : matrix) {
                    // Float16 represents these values exactly.
                    for (int i = 0; i < vector.length; i++)
                        vector[i] = random.nextInt(-255, 256) / 16f;
                }
                set.add(
                        new VectorChanges.Named(
                                field.name(), Vectors.of(matrix), field.elementType(), true));
                row.put(field.name(), lists(Vectors.of(matrix)));
            }
        }
        if (random.nextBoolean()) {
            set.add(
                    new VectorChanges.Named(
                            "single", Vectors.of(new float[] {1}), ElementType.FLOAT32));
        }
        return new VectorChanges(null, set, remove, null);
    }

    private void compare(Engine compared) {
        var everything = new PageRequest(RowScope.ALL, null, IDS, false, false, true);
        RowPage page = compared.readPage(id, everything, RequestMemory.unbounded(), deadline());
        var stored = new TreeMap<Long, Map<String, List<List<Float>>>>();
        for (int row = 0; row < page.rows().size(); row++) {
            var fields = new HashMap<String, List<List<Float>>>();
            page.attachments()
                    .get(row)
                    .multivectors()
                    .forEach((field, vectors) -> fields.put(field, lists(vectors)));
            stored.put(page.rows().ids().intAt(row), fields);
        }
        assertThat(stored).isEqualTo(model);

        for (VectorField field : FIELDS) {
            String name = field.name();
            var expected = new HashMap<RowId, List<List<Float>>>();
            model.forEach((row, fields) -> {
                if (!deleted.contains(row) && fields.containsKey(name))
                    expected.put(RowId.of(row), fields.get(name));
            });
            var found = new HashMap<RowId, List<List<Float>>>();
            for (WholeRow row :
                    scan(compared, new Condition("has_vector('" + name + "')"), Set.of(name))) {
                found.put(
                        row.id(),
                        lists(Objects.requireNonNull(row.attachments().multivector(name))));
            }
            assertThat(found).isEqualTo(expected);
        }
    }

    private List<WholeRow> scan(
            Engine scanned, @Nullable Condition where, Set<String> multivectors) {
        var request =
                new WholeRowRequest(
                        new WholeRowRequest.Scan(null, where, IDS), false, true, multivectors);
        return scanned.readWholeRows(id, request, RequestMemory.unbounded(), deadline());
    }

    private EntryType define(VectorField field) {
        EntryType type = EntryWire.defineVectorFieldType(field);
        engine.apply(type, EntryWire.defineVectorField(id, field, false, TestEngine.requestId()));
        return type;
    }

    private EntryType apply(RowChange change) {
        var entry = new AttachmentChange.ChangeRows(change, ++clock);
        engine.apply(entry.type(), entry.message(id, TestEngine.requestId()));
        return entry.type();
    }

    private int catalogVersion() throws IOException {
        engine.engine().checkpoint();
        return Files.readAllBytes(directory.resolve("node/catalog"))[CATALOG_VERSION_OFFSET];
    }

    private static RowChange replacement(long row, VectorChanges changes) {
        var rows =
                new RowBatch(
                        WriteKind.UPSERT,
                        Vectors.of(new float[] {1}),
                        Ids.of(row),
                        FieldBlock.NONE);
        return new RowChange.Replace(rows, List.of(changes), Presence.ANY, null);
    }

    private static List<List<Float>> lists(Vectors vectors) {
        var rows = new ArrayList<List<Float>>();
        for (int row = 0; row < vectors.count(); row++) {
            var elements = new ArrayList<Float>();
            for (float element : vectors.row(row)) elements.add(element);
            rows.add(elements);
        }
        return rows;
    }

    private static VectorField field(String name, int dimension, ElementType type) {
        return new VectorField(
                name, dimension, type, IndexMode.DEFAULT, IndexParameters.NONE, true);
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofHours(1));
    }
}
