package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.Backend;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.row.WriteKind;
import io.lynse.tests.inprocess.Server;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Applies random replacements, patches and deletes to a collection and to a sorted map. */
public final class RowModel {

    private static final RequestMemory MEMORY = RequestMemory.unbounded();
    private static final Condition EVEN = new Condition("even = true");
    private static final int BATCH_ROWS = 90;

    /** The UTF-16 order of the last two prefixes differs from their UTF-8 order. */
    private static final List<String> PREFIXES = List.of("", "a", "\uFFFD", "\uD83D\uDE00");

    /** The content of a row. Each vector is derived from one number, and 0 stands for no vector. */
    private record Row(long n, int main, int dense, int sparse) {
        Fields fields() {
            return Fields.of(new TreeMap<>(Map.of("n", n, "even", n % 2 == 0)));
        }
    }

    private final Backend backend;
    private final CollectionName name;
    private final Random random = new Random(43);
    private final TreeMap<RowId, Row> rows = new TreeMap<>(RowId.ORDER);
    private final List<RowId> allIds =
            new ArrayList<>(List.of(RowId.of(0), RowId.of(Long.MAX_VALUE)));

    /** Creates the collection in an existing database. */
    public RowModel(Server server, CollectionName name) {
        this.backend = server.context().getBean(Backend.class);
        this.name = name;
        for (int i = 1; i <= 40; i++) {
            allIds.add(RowId.of(i * 37L));
            for (String prefix : PREFIXES) allIds.add(RowId.of(prefix + i));
        }
        backend.catalog()
                .openCollection(
                        name, new CollectionSpec(2, ElementType.FLOAT32, null), false, deadline());
        backend.vectorFields()
                .createVectorField(
                        name,
                        new VectorField(
                                "dense",
                                2,
                                ElementType.FLOAT16,
                                IndexMode.DEFAULT,
                                IndexParameters.NONE),
                        deadline());
    }

    /** Writes with every kind of change, and checks the number of changed rows. */
    public void changeRandomly() {
        for (Presence presence : Presence.values())
            replace(presence, presence != Presence.ABSENT && random.nextBoolean());
        patch(false);
        patch(true);
        List<RowId> deleted = randomIds().stream().filter(rows::containsKey).limit(20).toList();
        backend.writes().setDeleted(name, Ids.of(deleted), true, null, deadline());
        deleted.forEach(rows::remove);
    }

    /** Moves the rows from the memtable to a segment. */
    public void flush() {
        backend.maintenance()
                .persist(name, MaintenanceOperations.Durability.CHECKPOINT, deadline());
    }

    /** Checks that retrievals and scans of a server return the rows of the model. */
    public void verify(Server server) {
        ReadOperations reads = server.context().getBean(Backend.class).reads();
        var ids = new ArrayList<>(allIds);
        ids.addAll(randomIds());
        ids.add(RowId.of("x".repeat(RowId.TEXT_BYTES_MAX + 1)));
        Collections.shuffle(ids, random);
        assertRows(
                reads.retrieve(
                        name, Ids.of(ids), true, true, ReadCall.defaults(MEMORY, deadline())),
                ids.stream().distinct().filter(rows::containsKey).toList(),
                true,
                true);
        for (int limit : new int[] {0, 1, 7, 60, 10_000}) {
            checkScan(reads, null, limit, _ -> true);
            checkScan(reads, EVEN, limit, row -> row.n % 2 == 0);
            checkScan(reads, new Condition("n < 40"), limit, row -> row.n < 40);
        }
    }

    /**
     * Checks that changes that differ in only one vector change cannot share an idempotency key.
     */
    void checkKeysCoverEveryVectorChange() {
        var key = new IdempotencyKey("vectors");
        Ids ids = Ids.of(List.of(rows.firstKey()));
        backend.writes()
                .change(
                        name,
                        new RowChange.Patch(ids, List.of(), List.of(VectorChanges.NONE), null),
                        key,
                        MEMORY,
                        deadline());
        for (VectorChanges other :
                List.of(
                        new VectorChanges(
                                null, List.of(), List.of(), null, true, Map.of(), List.of()),
                        new VectorChanges(
                                null,
                                List.of(),
                                List.of(),
                                null,
                                false,
                                Map.of("s", sparse(1)),
                                List.of()),
                        new VectorChanges(
                                null, List.of(), List.of(), null, false, Map.of(), List.of("s")))) {
            var patch = new RowChange.Patch(ids, List.of(), List.of(other), null);
            assertThatThrownBy(() -> backend.writes().change(name, patch, key, MEMORY, deadline()))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failed ->
                                    assertThat(failed.error())
                                            .isInstanceOf(LynseError.KeyReused.class));
        }
    }

    /**
     * Reads more than fits into one gRPC message. The collection no longer matches the model
     * afterwards.
     */
    void checkLargeRows() {
        Ids ids = Ids.of(rows.keySet().stream().limit(2).toList());
        Fields large = Fields.of(Map.of("text", "x".repeat(5 << 20)));
        backend.writes()
                .change(
                        name,
                        new RowChange.Patch(
                                ids, List.of(new FieldChange.Overwrite(large)), List.of(), null),
                        null,
                        MEMORY,
                        deadline());
        List<WholeRow> found =
                backend.reads()
                        .scan(
                                name,
                                null,
                                null,
                                2,
                                true,
                                false,
                                ReadCall.defaults(MEMORY, deadline()));
        assertThat(found.stream().map(row -> row.fields().equals(large)))
                .containsExactly(true, true);
        try (var small =
                new RequestMemory(
                        new MemoryBudget("test", 1 << 20), new MemoryBudget("test", 1 << 20))) {
            assertThatThrownBy(() ->
                            backend.reads()
                                    .retrieve(
                                            name,
                                            ids,
                                            true,
                                            false,
                                            ReadCall.defaults(small, deadline())))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failed ->
                                    assertThat(failed.error())
                                            .isInstanceOfAny(
                                                    LynseError.PayloadTooLarge.class,
                                                    LynseError.Overloaded.class));
        }
    }

    private void checkScan(
            ReadOperations reads, @Nullable Condition where, int limit, Predicate<Row> filter) {
        RowId from = random.nextInt(3) == 0 ? null : allIds.get(random.nextInt(allIds.size()));
        boolean withFields = random.nextBoolean();
        boolean withVectors = random.nextBoolean();
        List<RowId> expected =
                (from == null ? rows : rows.tailMap(from))
                        .entrySet().stream()
                                .filter(row -> filter.test(row.getValue()))
                                .map(Map.Entry::getKey)
                                .limit(limit)
                                .toList();
        assertRows(
                reads.scan(
                        name,
                        from,
                        where,
                        limit,
                        withFields,
                        withVectors,
                        ReadCall.defaults(MEMORY, deadline())),
                expected,
                withFields,
                withVectors);
    }

    private void assertRows(
            List<WholeRow> found, List<RowId> ids, boolean withFields, boolean withVectors) {
        assertThat(found.stream().map(WholeRow::id).toList()).isEqualTo(ids);
        for (WholeRow row : found) {
            Row stored = Objects.requireNonNull(rows.get(row.id()));
            Row vectors = withVectors ? stored : new Row(0, 0, 0, 0);
            assertThat(row.fields().toMap())
                    .isEqualTo((withFields ? stored.fields() : Fields.EMPTY).toMap());
            assertThat(row.vector()).isEqualTo(vectors.main == 0 ? null : dense(vectors.main));
            assertThat(row.attachments().namedVectors().get("dense"))
                    .isEqualTo(vectors.dense == 0 ? null : dense(vectors.dense));
            assertThat(row.attachments().namedSparse())
                    .isEqualTo(
                            vectors.sparse == 0 ? Map.of() : Map.of("s", sparse(vectors.sparse)));
        }
    }

    private void replace(Presence presence, boolean onlyEven) {
        List<RowId> ids = randomIds();
        List<Row> written = ids.stream().map(_ -> randomRow()).toList();
        int expected = 0;
        for (int i = 0; i < ids.size(); i++) {
            Row old = rows.get(ids.get(i));
            boolean skipped =
                    old == null
                            ? presence == Presence.PRESENT
                            : presence == Presence.ABSENT || (onlyEven && old.n % 2 != 0);
            if (skipped) continue;
            rows.put(ids.get(i), written.get(i));
            expected++;
        }
        var batch =
                new RowBatch(
                        WriteKind.UPSERT,
                        Vectors.of(
                                written.stream()
                                        .map(row -> dense(row.main))
                                        .toArray(float[][]::new)),
                        Ids.of(ids),
                        FieldBlock.of(
                                written.stream().<@Nullable Fields>map(Row::fields).toList()));
        List<VectorChanges> attachments = written.stream().map(row -> changes(row, false)).toList();
        send(new RowChange.Replace(batch, attachments, presence, onlyEven ? EVEN : null), expected);
    }

    /** Patches the vectors of any rows, or the fields of even rows. */
    private void patch(boolean fields) {
        List<RowId> ids = randomIds();
        Row shared = randomRow();
        var vectors = new ArrayList<VectorChanges>();
        int expected = 0;
        for (RowId id : ids) {
            Row next = randomRow();
            vectors.add(changes(next, true));
            Row old = rows.get(id);
            if (old == null || (fields && old.n % 2 != 0)) continue;
            rows.put(
                    id,
                    fields
                            ? new Row(shared.n, old.main, old.dense, old.sparse)
                            : new Row(old.n, next.main, next.dense, next.sparse));
            expected++;
        }
        send(
                fields
                        ? new RowChange.Patch(
                                Ids.of(ids),
                                List.of(new FieldChange.Set(KeyPath.ROOT, shared.fields())),
                                List.of(),
                                EVEN)
                        : new RowChange.Patch(Ids.of(ids), List.of(), vectors, null),
                expected);
    }

    /** Sends a change twice with one key. The retry must return the first count. */
    private void send(RowChange change, int expected) {
        var key = new IdempotencyKey("key-" + random.nextLong());
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(backend.writes().change(name, change, key, MEMORY, deadline()))
                    .isEqualTo(expected);
        }
    }

    private static VectorChanges changes(Row row, boolean patch) {
        return new VectorChanges(
                patch && row.main != 0 ? Vectors.of(dense(row.main)) : null,
                row.dense == 0
                        ? List.of()
                        : List.of(
                                new VectorChanges.Named(
                                        "dense",
                                        Vectors.of(dense(row.dense)),
                                        ElementType.FLOAT32)),
                patch && row.dense == 0 ? List.of("dense") : List.of(),
                null,
                row.main == 0,
                row.sparse == 0 ? Map.of() : Map.of("s", sparse(row.sparse)),
                patch && row.sparse == 0 ? List.of("s") : List.of());
    }

    private List<RowId> randomIds() {
        var ids = new ArrayList<>(allIds);
        Collections.shuffle(ids, random);
        return ids.subList(0, BATCH_ROWS);
    }

    private Row randomRow() {
        return new Row(
                random.nextInt(1000), random.nextInt(4), random.nextInt(4), random.nextInt(4));
    }

    private static float[] dense(int value) {
        return new float[] {value, 2 * value};
    }

    private static SparseVector sparse(int value) {
        return value == 1
                ? SparseVector.EMPTY
                : SparseVector.of(new long[] {value}, new float[] {value});
    }

    private static Deadline deadline() {
        return Deadline.after(Server.TIMEOUT);
    }
}
