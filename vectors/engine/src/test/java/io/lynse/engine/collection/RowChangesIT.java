package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.ModelAssertions;
import io.lynse.engine.NaiveCollection;
import io.lynse.engine.RewritePreparer;
import io.lynse.engine.ScratchRows;
import io.lynse.engine.TestEngine;
import io.lynse.engine.TestPart;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.engine.view.ReadView;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangeRules;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.Metric;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Query;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The entries that replace and patch rows. */
class RowChangesIT {

    private static final int CATALOG_VERSION_OFFSET = 8;
    private static final SparseVector SPARSE = SparseVector.of(new long[] {7}, new float[] {1});
    private static final VectorChanges ATTACHED =
            new VectorChanges(null, List.of(named("a", 1), named("b", 2)), List.of(), SPARSE);
    private static final List<FieldChange> SET_X =
            List.of(new FieldChange.Set(KeyPath.ROOT, Fields.of(Map.of("x", 1L))));

    @TempDir Path directory;

    private TestEngine engine;
    private CollectionId id;
    private long clock;

    @BeforeEach
    void open() {
        engine = new TestEngine(directory.resolve("node"));
        id = engine.create("c");
    }

    @AfterEach
    void close() {
        engine.close();
    }

    /** Row 0 matches the filter, row 1 does not, row 2 is deleted and row 3 does not exist. */
    @ParameterizedTest
    @CsvSource({
        "ANY, , 0123",
        "ANY, v = 0, 023",
        "ABSENT, , 23",
        "ABSENT, v = 0, 23",
        "PRESENT, , 01",
        "PRESENT, v = 0, 0"
    })
    void aReplacementWritesOnlyTheRowsThatMeetItsConditions(
            Presence presence, @Nullable String where, String written) {
        apply(put(Ids.of(0), 0));
        apply(put(Ids.of(1, 2), 1));
        engine.setDeleted(id, Ids.of(2), true);

        long changed =
                apply(
                        new RowChange.Replace(
                                batch(Ids.range(0, 4), 9),
                                List.of(),
                                presence,
                                where == null ? null : new Condition(where)));

        assertThat(changed).isEqualTo(written.length());
        assertThat(idsWhere("v = 9"))
                .containsExactlyElementsOf(
                        written.chars().mapToObj(digit -> RowId.of(digit - '0')).toList());
        assertThat(engine.engine().stats(id, false).tombstones())
                .isEqualTo(written.contains("2") ? 0 : 1);
    }

    @ParameterizedTest(name = "flushed: {0}")
    @ValueSource(booleans = {false, true})
    void aReplacedRowKeepsOnlyItsOrderStamp(boolean flushed) {
        Ids ids = Ids.of(0, 1);
        apply(
                new RowChange.Replace(
                        batch(ids, 1), List.of(ATTACHED, ATTACHED), Presence.ANY, null));
        engine.setDeleted(id, Ids.of(1), true);
        if (flushed) engine.engine().checkpoint();
        OrderStamp[] stamps = read(ids).stamps();

        var bare = new RowBatch(WriteKind.UPSERT, batch(ids, 2).vectors(), ids, FieldBlock.NONE);
        apply(new RowChange.Replace(bare, List.of(), Presence.ANY, null));

        assertThat(read(ids).stamps()).isEqualTo(stamps);
        assertThat(read(ids).fields().toList(2)).containsOnly(Fields.EMPTY);
        assertThat(read(ids).vectors().row(1)).containsExactly(2, 1);
        assertThat(attachments()).containsExactly(RowAttachments.NONE, RowAttachments.NONE);
    }

    @ParameterizedTest(name = "flushed: {0}")
    @ValueSource(booleans = {false, true})
    void aPatchKeepsWhatItDoesNotNameAndSkipsAbsentRows(boolean flushed) {
        apply(
                new RowChange.Replace(
                        batch(Ids.of(0, 1), 1), List.of(ATTACHED, ATTACHED), Presence.ANY, null));
        engine.setDeleted(id, Ids.of(1), true);
        if (flushed) engine.engine().checkpoint();
        var changes = new VectorChanges(null, List.of(named("c", 3)), List.of("a"), null);

        long changed =
                apply(
                        new RowChange.Patch(
                                Ids.range(0, 3), SET_X, Collections.nCopies(3, changes), null));

        assertThat(changed).isOne();
        Rows rows = read(Ids.range(0, 3));
        assertThat(rows.fields().toList(2).stream().map(Fields::toMap))
                .containsExactly(Map.of("v", 1L, "x", 1L), Map.of("v", 1L));
        assertThat(rows.vectors().row(0)).containsExactly(1, 0);
        assertThat(attachments().get(0).sparse()).isEqualTo(SPARSE);
        assertThat(attachments().get(0).named()).containsOnlyKeys("b", "c");
        assertThat(attachments().get(1).named()).containsOnlyKeys("a", "b");
    }

    @ParameterizedTest(name = "as a sequence: {0}")
    @ValueSource(booleans = {false, true})
    void anUpdateCountsUnchangedRowsWithoutRewritingThem(boolean asSequence) throws IOException {
        Ids ids = Ids.of(0, 1);
        List<VectorChanges> none = Collections.nCopies(2, VectorChanges.NONE);
        List<ChangeStep> steps =
                List.of(
                        new ChangeStep(ChangeStep.Kind.PATCH, SET_X, 0),
                        new ChangeStep(ChangeStep.Kind.PATCH, SET_X, 1));
        RowChange update =
                asSequence
                        ? new RowChange.Sequence(ids, steps, none, 0, null)
                        : new RowChange.Patch(ids, SET_X, List.of(), null);
        try (var rows = new ScratchRows(directory.resolve("scratch"))) {
            rows.upsert(0, List.of(Fields.of(Map.of("x", 1L)), Fields.of(Map.of("x", 1.0))), 1);
            rows.flush();

            assertThat(rows.change(update, 2)).isEqualTo(2);
            assertThat(rows.change(update, 3)).isEqualTo(2);

            try (ReadView view = rows.view()) {
                assertThat(view.segments().getFirst().isLive(0)).isTrue();
                assertThat(view.memtables().getFirst().size()).isOne();
                assertThat(view.counts().largestStamp()).isEqualTo(3);
            }
        }
    }

    @Test
    void theRowsOfALargeUpdateAreReadBeforeItsSubmission() {
        Ids ids = Ids.range(0, RewritePreparer.ROWS_MIN);
        apply(put(ids, 1));
        engine.engine().checkpoint();
        var update = new RowChange.Patch(ids, SET_X, List.of(), null);
        long before = engine.engine().segmentReads(id);

        engine.engine().prepareChange(id, update, TestPart.deadline());

        assertThat(engine.engine().segmentReads(id) - before).isGreaterThan(ids.size());
        engine.drop(id);
        assertThatNoException()
                .isThrownBy(() -> engine.engine().prepareChange(id, update, TestPart.deadline()));
    }

    @Test
    void aPatchWithOneInvalidResultChangesNoRow() {
        apply(put(Ids.of(0), 1));
        var large = Fields.of(Map.of("large", "x".repeat(FieldChange.RESULT_BYTES_MAX)));
        engine.add(id, Ids.of(1), List.<@Nullable Fields>of(large), new float[] {1, 1});

        assertInvalid(new RowChange.Patch(Ids.of(0, 1), SET_X, List.of(), null));

        assertThat(idsWhere("x = 1")).isEmpty();
    }

    @Test
    void aPatchThatAnArrayMultipliesBeyondTheTotalLimitChangesNoRow() {
        var elements = Fields.of(Map.of("a", Collections.nCopies(15, 0L)));
        Ids ids = Ids.of(LongStream.range(0, 20).toArray());
        engine.add(
                id,
                ids,
                Collections.<@Nullable Fields>nCopies(20, elements),
                Collections.nCopies(20, new float[] {1, 1}).toArray(float[][]::new));
        var every = new KeyPath(List.of(new KeyPath.Key("a"), new KeyPath.Every()));
        var set = new FieldChange.Set(every, Fields.of(Map.of("x", "x".repeat(1 << 20))));

        assertInvalid(new RowChange.Patch(ids, List.of(set), List.of(), null));

        assertThat(idsWhere("any_in('a', 0)")).hasSize(20);
    }

    @Test
    void aRowHasALimitedNumberOfNamedSparseVectors() {
        apply(put(Ids.of(0), 1));
        int most = RowChangeRules.NAMED_SPARSE_MAX;

        assertInvalid(setSparse(0, most + 1));
        apply(setSparse(0, most));
        apply(setSparse(1, 2));
        assertInvalid(setSparse(most, most + 1));

        assertThat(idsWhere("has_sparse('s0') AND NOT has_sparse('s" + most + "')")).hasSize(1);
    }

    private static RowChange setSparse(int from, int to) {
        var vectors = new HashMap<String, SparseVector>();
        for (int i = from; i < to; i++)
            vectors.put("s" + i, SparseVector.of(new long[] {1}, new float[] {1}));
        var changes =
                new VectorChanges(null, List.of(), List.of(), null, false, vectors, List.of());
        return new RowChange.Patch(Ids.of(0), List.of(), List.of(changes), null);
    }

    @Test
    void anInvalidChangeIsRejected() {
        id = engine.create("half", 2, ElementType.FLOAT16);
        apply(put(Ids.of(0), 1));
        var twice = new VectorChanges(null, List.of(named("a", 1)), List.of("a"), null);

        assertInvalid(put(Ids.of(0, 0), 2));
        assertInvalid(put(Ids.of(0), 100_000));
        assertInvalid(new RowChange.Patch(Ids.of(0, 0), SET_X, List.of(), null));
        assertInvalid(new RowChange.Patch(Ids.of(0), SET_X, List.of(), new Condition("v >")));
        assertInvalid(new RowChange.Patch(Ids.of(0), SET_X, List.of(twice), null));
        assertInvalid(move(0, 1, 2, 3));
        assertInvalid(move(0, 1, Float.NaN));
        assertInvalid(move(0, 1, 100_000));

        assertThat(read(Ids.of(0)).fields().toList(1)).containsExactly(Fields.of(Map.of("v", 1L)));
        assertThat(read(Ids.of(0)).vectors().row(0)).containsExactly(1, 0);
    }

    @Test
    void aFloat16CollectionRoundsAPatchedVector() {
        id = engine.create("half", 2, ElementType.FLOAT16);
        apply(put(Ids.of(0), 1));

        apply(move(0, 0.1f, 2));

        assertThat(read(Ids.of(0)).vectors().row(0))
                .containsExactly(Float.float16ToFloat(Float.floatToFloat16(0.1f)), 2);
    }

    @Test
    void aChangeThatWritesNoRowDoesNotSetTheDimension() {
        assertThat(
                        apply(
                                new RowChange.Replace(
                                        batch(Ids.of(0), 1), List.of(), Presence.PRESENT, null)))
                .isZero();
        assertThat(apply(move(0, 1, 2))).isZero();

        engine.add(id, Ids.of(0), new float[] {1, 2, 3});

        assertInvalid(put(Ids.of(1), 1));
    }

    @Test
    void theRowsOfAPartKeepTheirPositionsInTheRequest() {
        var whole =
                new RowChange.Replace(
                        batch(Ids.range(0, 3), 1),
                        List.of(VectorChanges.NONE, VectorChanges.NONE, ATTACHED),
                        Presence.ANY,
                        null);

        apply(whole.select(new int[] {0, 2}));

        Rows rows = read(Ids.range(0, 3));
        assertThat(rows.stamps())
                .containsExactly(new OrderStamp(clock, 0), new OrderStamp(clock, 2));
        assertThat(rows.vectors().row(1)).containsExactly(1, 2);
        assertThat(attachments().get(1).sparse()).isEqualTo(SPARSE);
    }

    @Test
    void aRetryReturnsTheFirstCountAfterAReplayAndAfterARestart() {
        apply(put(Ids.of(0, 1), 1));
        var patch = new RowChange.Patch(Ids.of(0, 1), SET_X, List.of(), new Condition("x IS NULL"));
        MessageLite entry =
                new AttachmentChange.ChangeRows(patch, 0).message(id, TestEngine.requestId());
        engine.apply(EntryType.PATCH_ROWS, entry);
        apply(put(Ids.of(1), 2));
        Path copy = directory.resolve("copy");
        LiveCopy.of(engine.engine().directory(), copy);
        engine.close();

        for (Path each : List.of(copy, directory.resolve("node"))) {
            engine = new TestEngine(each);
            assertThat(engine.apply(EntryType.PATCH_ROWS, entry))
                    .isEqualTo(new ApplyResult.RowsChanged(2));
            assertThat(idsWhere("x = 1")).containsExactly(RowId.of(0));
            engine.reopen();
            if (each.equals(copy)) engine.close();
        }
    }

    @Test
    void theFirstChangeGivesTheCatalogFormatVersion4() throws IOException {
        engine.add(id, Ids.of(0), new float[] {1, 2});
        assertThat(catalogVersion()).isEqualTo(1);

        apply(move(0, 3, 4));
        assertThat(catalogVersion()).isEqualTo(4);

        engine.reopen();
        engine.drop(id);
        assertThat(catalogVersion()).isEqualTo(4);
    }

    @Test
    void changesThatExceedTheMemtableBudgetGoDirectlyToTheSegments() {
        engine.close();
        engine =
                new TestEngine(
                        EngineSettings.builder(directory.resolve("node"))
                                .memtableBytesMax(3_000)
                                .build());
        apply(put(Ids.range(0, 100), 1));

        assertThat(
                        apply(
                                new RowChange.Replace(
                                        batch(Ids.range(50, 100), 2),
                                        List.of(),
                                        Presence.ABSENT,
                                        null)))
                .isEqualTo(50);
        assertThat(
                        apply(
                                new RowChange.Patch(
                                        Ids.range(0, 200),
                                        SET_X,
                                        List.of(),
                                        new Condition("v = 2"))))
                .isEqualTo(50);

        assertThat(idsWhere("x = 1")).isEqualTo(Ids.range(100, 50).toList());
        assertThat(engine.engine().stats(id, false).rows()).isEqualTo(150);
    }

    @Test
    void aGraphSearchFindsAPatchedRowOnceAtItsNewPosition() {
        apply(put(Ids.range(0, 1_100), 1));
        engine.setIndex(id, "HNSW-L2", 8, 32);
        engine.engine().indexes().built(id).join();

        apply(move(5, -100, 0));
        apply(new RowChange.Patch(Ids.of(0), SET_X, List.of(), null));

        var query = new Query(new float[] {-100, 0}, new Query.Options(3, false, 0));
        assertThat(engine.engine().search(id, query).ids()).isEqualTo(Ids.of(5, 0, 1));
        engine.reopen();
        assertThat(engine.engine().search(id, query).ids()).isEqualTo(Ids.of(5, 0, 1));
    }

    @ParameterizedTest(name = "flushed: {0}")
    @ValueSource(booleans = {false, true})
    void filtersAndConditionsSeeWhichVectorsARowHas(boolean flushed) {
        var sparseOnly =
                new VectorChanges(
                        null,
                        List.of(),
                        List.of(),
                        null,
                        true,
                        Map.of("a", SparseVector.EMPTY),
                        List.of());
        apply(
                new RowChange.Replace(
                        batch(Ids.range(0, 3), 1),
                        List.of(VectorChanges.NONE, ATTACHED, sparseOnly),
                        Presence.ANY,
                        null));
        if (flushed) engine.engine().checkpoint();

        assertThat(idsWhere("has_vector()")).isEqualTo(Ids.of(0, 1).toList());
        assertThat(idsWhere("NOT has_vector('default')")).containsExactly(RowId.of(2));
        assertThat(idsWhere("has_vector('a')")).containsExactly(RowId.of(1));
        assertThat(idsWhere("has_sparse()")).containsExactly(RowId.of(1));
        assertThat(idsWhere("has_sparse('a')")).containsExactly(RowId.of(2));
        assertThat(idsWhere("has_sparse('b') OR has_vector('c')")).isEmpty();
        assertThat(
                        apply(
                                new RowChange.Patch(
                                        Ids.range(0, 3),
                                        SET_X,
                                        List.of(),
                                        new Condition("NOT has_vector()"))))
                .isOne();
        assertThat(idsWhere("x = 1 AND NOT has_vector()")).containsExactly(RowId.of(2));
        assertThat(read(Ids.of(2)).vectors().row(0)).containsExactly(0, 0);
        for (String invalid :
                List.of("has_vector(1)", "has_sparse('a', 'b')", "any_object('v', has_vector())")) {
            assertInvalid(new RowChange.Patch(Ids.of(0), SET_X, List.of(), new Condition(invalid)));
        }

        engine.upsert(id, Ids.of(2), new float[] {3, 4});

        assertThat(idsWhere("has_vector() AND has_sparse('a')")).containsExactly(RowId.of(2));
    }

    /** Under L2, the zeros are nearer to most queries than any vector is. */
    @ParameterizedTest
    @CsvSource({
        "HNSW-L2, 2500",
        "HNSW-COS, 2500",
        "IVF-L2, 2500",
        "FLAT-L2-SQ8, 2500",
        "HNSW-COS, 0"
    })
    void anIndexSkipsRowsWithoutAMainVectorAndKeepsItsRecall(String mode, int withVector) {
        int rows = 7_500;
        var random = new Random(1);
        var vectors = new float[rows][16];
        var changes = new ArrayList<VectorChanges>();
        var noMain = new VectorChanges(null, List.of(), List.of(), null, true, Map.of(), List.of());
        var model = new NaiveCollection();
        for (int row = 0; row < rows; row++) {
            vectors[row] = gaussian(random);
            boolean present = row % 3 == 1 && row / 3 < withVector;
            changes.add(present ? VectorChanges.NONE : noMain);
            if (present) model.insert(RowId.of(row), vectors[row], null, new OrderStamp(1, row));
        }
        var batch =
                new RowBatch(
                        WriteKind.UPSERT, Vectors.of(vectors), Ids.range(0, rows), FieldBlock.NONE);
        apply(new RowChange.Replace(batch, changes, Presence.ANY, null));
        engine.setIndex(id, mode, false);
        engine.engine().indexes().built(id).join();

        Metric metric = IndexMode.parse(mode).orElseThrow().metric();
        int k = Math.min(5, withVector);
        long found = 0;
        for (int q = 0; q < 20; q++) {
            float[] query = gaussian(random);
            List<RowId> hits =
                    engine.engine()
                            .search(id, new Query(query, new Query.Options(5, false, 0)))
                            .ids()
                            .toList();
            assertThat(hits).hasSize(k).allMatch(model::has);
            found +=
                    model.live().stream()
                            .sorted(
                                    Comparator.comparingDouble(row ->
                                            ModelAssertions.score(metric, query, row.vector())))
                            .limit(k)
                            .filter(row -> hits.contains(row.id()))
                            .count();
        }
        assertThat(found).isGreaterThanOrEqualTo(18L * k);
    }

    private static float[] gaussian(Random random) {
        var vector = new float[16];
        for (int i = 0; i < vector.length; i++) vector[i] = (float) random.nextGaussian();
        return vector;
    }

    private long apply(RowChange change) {
        var entry = new AttachmentChange.ChangeRows(change, ++clock);
        return ((ApplyResult.RowsChanged)
                        engine.apply(entry.type(), entry.message(id, TestEngine.requestId())))
                .count();
    }

    private void assertInvalid(RowChange change) {
        assertThatThrownBy(() -> apply(change))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOf(LynseError.InvalidArgument.class));
    }

    private Rows read(Ids ids) {
        return engine.engine().read(id, new RowSelection.ById(ids), true, true);
    }

    private List<RowId> idsWhere(String where) {
        return engine.engine()
                .read(id, new RowSelection.Where(new Condition(where)), false, false)
                .ids()
                .toList();
    }

    private List<RowAttachments> attachments() {
        var all = new PageRequest(RowScope.ALL, null, 10, false, false, true);
        return engine.engine()
                .readPage(id, all, RequestMemory.unbounded(), Deadline.after(Duration.ofHours(1)))
                .attachments();
    }

    private int catalogVersion() throws IOException {
        engine.engine().checkpoint();
        return Files.readAllBytes(directory.resolve("node/catalog"))[CATALOG_VERSION_OFFSET];
    }

    private static RowChange put(Ids ids, long value) {
        return new RowChange.Replace(batch(ids, value), List.of(), Presence.ANY, null);
    }

    private static RowChange move(long row, float... vector) {
        var changes = new VectorChanges(Vectors.of(vector), List.of(), List.of(), null);
        return new RowChange.Patch(Ids.of(row), List.of(), List.of(changes), null);
    }

    /** Returns rows with the vector (value, position) and the field {@code v}. */
    private static RowBatch batch(Ids ids, long value) {
        var vectors =
                IntStream.range(0, ids.size())
                        .mapToObj(row -> new float[] {(float) value, row})
                        .toArray(float[][]::new);
        var fields = new ArrayList<@Nullable Fields>();
        for (int row = 0; row < ids.size(); row++) fields.add(Fields.of(Map.of("v", value)));
        return new RowBatch(WriteKind.UPSERT, Vectors.of(vectors), ids, FieldBlock.of(fields));
    }

    private static VectorChanges.Named named(String field, float component) {
        return new VectorChanges.Named(
                field, Vectors.of(new float[] {component}), ElementType.FLOAT32);
    }
}
