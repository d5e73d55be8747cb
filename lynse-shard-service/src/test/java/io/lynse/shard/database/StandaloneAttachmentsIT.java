package io.lynse.shard.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.backend.Backend;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.SparseWeighting;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowCursor;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.HybridClock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.TextQuery;
import io.lynse.shard.membership.NodeMembership;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests text, attached vectors, pages and blobs on a standalone node with a real engine. */
class StandaloneAttachmentsIT {

    private static final CollectionName NAME = new CollectionName("docs", "articles");
    private static final VectorField IMAGE =
            new VectorField("image", 3, ElementType.FLOAT16, mode("FLAT-L2"), IndexParameters.NONE);
    private static final Query.Options TOP = new Query.Options(10, false, 0);
    private static final RowScope LIVE = new RowScope(null, RowScope.Tombstones.EXCLUDE);
    private static final IdempotencyKey KEY = new IdempotencyKey("attach once");

    @TempDir Path directory;

    private final RequestMemory memory = RequestMemory.unbounded();
    private final ReadContext reading = ReadContext.defaults();
    private Engine engine;
    private Backend backend;

    @BeforeEach
    void create() throws IOException {
        open(CollectionLimits.NONE);
        backend.catalog().createDatabase("docs", false, deadline());
        createCollection();
        add(1, "red fox");
        add(2, "red red wine");
        add(3, "blue whale");
        backend.vectorFields().createVectorField(NAME, IMAGE, deadline());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void aChangeOfLanguageAppliesToCachedIndexes() throws IOException {
        engine.checkpoint();
        add(4, "two foxes ran away");
        var foxes = new TextQuery("foxes", List.of(), 10, false, null);
        for (String language : List.of("none", "english", "none")) {
            backend.catalog()
                    .updateProperties(NAME, Map.of("language", language), List.of(), deadline());
            assertThat(backend.text().searchText(NAME, foxes, readCall()).ids().toList())
                    .isEqualTo((language.equals("none") ? Ids.of(4) : Ids.of(1, 4)).toList());
        }
    }

    @Test
    void everyOperationSurvivesRestartsAndCheckpoints() throws IOException {
        attach(images(Ids.of(1, 2), new float[] {1, 0, 0}, new float[] {5, 0, 0}), null);
        attach(new AttachmentBatch.Sparse(Ids.of(2, 3), List.of(sparse(2), sparse(3))), null);
        writeBlob("a", "alphabet");
        writeBlob("b", "removed");
        writeBlob("c", "kept");
        assertThat(backend.blobs().deleteBlob(NAME, "b", deadline())).isTrue();
        assertThat(backend.blobs().deleteBlob(NAME, "b", deadline())).isFalse();
        add(4, "red herring");
        assertThat(
                        backend.filters()
                                .deleteMatching(
                                        NAME, Ids.of(1, 4), new Condition("n > 1"), deadline()))
                .isEqualTo(1);

        assertStoredData();
        reopen(CollectionLimits.NONE);
        assertStoredData();
        engine.checkpoint();
        reopen(CollectionLimits.NONE);
        assertStoredData();
    }

    @Test
    void aDeleteWithAnInvalidFilterIsNotAppended() {
        assertNotAppended(() -> deleteMatching(Ids.of(1), "n >"));
    }

    @Test
    @Timeout(120)
    void aWriteWithASlowFilterIsNotAppended() {
        add(4, "a".repeat(1 << 20));
        String like = "text LIKE '%" + "a".repeat(990) + "b'";
        String slow = String.join(" OR ", Collections.nCopies(200, like));
        var patch =
                new RowChange.Patch(
                        Ids.of(4),
                        List.of(new FieldChange.Overwrite(Fields.EMPTY)),
                        List.of(),
                        new Condition(slow));

        assertNotAppended(() -> deleteMatching(Ids.of(4), slow));
        assertNotAppended(() -> backend.writes().change(NAME, patch, null, memory, deadline()));
    }

    @Test
    void aDeleteWithADeeplyRecursivePatternIsAppliedAndReplayed() throws IOException {
        assertThat(deleteMatching(Ids.of(1, 2), "text REGEXP '(?:^^^^^^^^^){1000}red f'")).isOne();

        reopen(CollectionLimits.NONE);
        assertThat(backend.filters().count(NAME, LIVE, readCall())).isEqualTo(2);
    }

    private long deleteMatching(Ids ids, String where) {
        return backend.filters().deleteMatching(NAME, ids, new Condition(where), deadline());
    }

    private void assertNotAppended(ThrowingCallable write) {
        var before = engine.lastLsn();
        assertThatThrownBy(write)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        refused ->
                                assertThat(refused.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.InvalidArgument.class,
                                                invalid ->
                                                        assertThat(invalid.field())
                                                                .isEqualTo("where")));
        assertThat(engine.lastLsn()).isEqualTo(before);
    }

    private void assertStoredData() {
        assertThat(backend.vectorFields().listVectorFields(NAME)).containsExactly(IMAGE);
        assertThat(searchImages(1, 0, 0).ids().toList()).isEqualTo(Ids.of(1, 2).toList());
        assertThat(
                        backend.vectorFields()
                                .searchSparse(
                                        NAME, sparse(2), SparseWeighting.NONE, TOP, readCall())
                                .scores())
                .containsExactly(6, 4);
        var red = new TextQuery("red", List.of(), 10, false, null);
        assertThat(backend.text().searchText(NAME, red, readCall()).ids().toList())
                .isEqualTo(Ids.of(2, 1).toList());
        assertThat(backend.filters().count(NAME, LIVE, readCall())).isEqualTo(3);

        RowPage first = page(null);
        assertThat(first.rows().ids().toList()).isEqualTo(Ids.of(1, 2).toList());
        assertThat(first.attachments().getLast().named().get("image")).containsExactly(5, 0, 0);
        RowPage last = page(first.next());
        assertThat(last.attachments())
                .extracting(RowAttachments::sparse)
                .containsExactly(sparse(3));
        assertThat(last.next()).isNull();

        assertThat(readBlob("a", new BlobRange(5, 2))).hasValue("be");
        assertThat(readBlob("b", BlobRange.WHOLE)).isEmpty();
        assertThat(backend.blobs().listBlobKeys(NAME, null, 10, reading, deadline()))
                .containsExactly("a", "c");
        assertThat(backend.catalog().listCollections("docs"))
                .extracting(CollectionInfo::name)
                .containsExactly(NAME);
        assertThat(engine.largestCollectionId())
                .isEqualTo(backend.catalog().describeCollection(NAME).id().value());
    }

    @Test
    void idfCountsTheLiveRowsWithASparseVectorInMemtablesAndSegments() {
        add(4, "no sparse vector");
        var both = SparseVector.of(new long[] {7, SparseVector.INDEX_MAX}, new float[] {1, 1});
        attach(new AttachmentBatch.Sparse(Ids.of(1, 2, 3), List.of(both, sparse(2), both)), null);
        assertIdfScore(3, 3, 2);
        engine.checkpoint();
        assertIdfScore(3, 3, 2);

        attach(new AttachmentBatch.Sparse(Ids.of(3), List.of(sparse(5))), null);
        assertIdfScore(3, 3, 1);
        backend.writes().setDeleted(NAME, Ids.of(2), true, null, deadline());
        assertIdfScore(2, 2, 1);
        engine.checkpoint();
        assertIdfScore(2, 2, 1);

        attach(new AttachmentBatch.Sparse(Ids.of(3), List.of(SparseVector.EMPTY)), null);
        assertIdfScore(1, 1, 1);
    }

    @Test
    void aNamedSparseSearchReturnsEveryRowThatSharesAnIndex() {
        add(4, "an empty sparse vector");
        attach(new AttachmentBatch.Sparse(Ids.of(4), List.of(sparse(9))), null);
        List<VectorChanges> changes =
                Stream.of(
                                sparse(-2),
                                SparseVector.keepingZeros(new long[] {7}, new float[1]),
                                SparseVector.of(new long[] {8}, new float[] {1}),
                                SparseVector.EMPTY)
                        .map(vector ->
                                new VectorChanges(
                                        null,
                                        List.of(),
                                        List.of(),
                                        null,
                                        false,
                                        Map.of("terms", vector),
                                        List.of()))
                        .toList();
        backend.writes()
                .change(
                        NAME,
                        new RowChange.Patch(Ids.of(1, 2, 3, 4), List.of(), changes, null),
                        null,
                        memory,
                        deadline());

        for (int pass = 0; pass < 2; pass++) {
            Hits hits = searchNamed("terms", SparseWeighting.NONE);
            assertThat(hits.ids().toList()).isEqualTo(Ids.of(2, 1).toList());
            assertThat(hits.scores()).containsExactly(0, -2);
            float idf = (float) idf(3, 2);
            assertThat(searchNamed("terms", SparseWeighting.IDF).scores())
                    .containsExactly(new float[] {0, -2 * idf}, within(1e-6f));
            assertThat(
                            backend.vectorFields()
                                    .weighSparse(NAME, "terms", sparse(1), null, readCall())
                                    .value(0))
                    .isCloseTo(idf, within(1e-6f));
            assertThat(searchNamed("other", SparseWeighting.IDF).size()).isZero();
            engine.checkpoint();
        }
    }

    private Hits searchNamed(String field, SparseWeighting weighting) {
        return backend.vectorFields()
                .searchSparse(NAME, field, sparse(1), weighting, TOP, readCall());
    }

    /** The filter selects only row 1, and must not change the counts. */
    private void assertIdfScore(int rows, int firstFrequency, int secondFrequency) {
        var query =
                SparseVector.of(new long[] {7, 8, SparseVector.INDEX_MAX}, new float[] {2, 1, 3});
        double expected = 2 * idf(rows, firstFrequency) + 3 * idf(rows, secondFrequency);
        assertThat(
                        backend.vectorFields()
                                .searchSparse(
                                        NAME,
                                        query,
                                        SparseWeighting.IDF,
                                        TOP.where(new Condition("n = 1")),
                                        readCall())
                                .scores())
                .containsExactly(new float[] {(float) expected}, within(1e-5f));
    }

    private static double idf(int rows, int frequency) {
        return Math.log((rows - frequency + 0.5) / (frequency + 0.5) + 1);
    }

    @Test
    void indexOfFieldSetsItsMetric() throws IOException {
        attach(images(Ids.of(1, 2), new float[] {1, 0, 0}, new float[] {5, 0, 0}), null);
        backend.vectorFields()
                .setVectorFieldIndex(
                        NAME, "image", mode("FLAT-IP"), IndexParameters.NONE, deadline());
        reopen(CollectionLimits.NONE);
        assertThat(searchImages(1, 0, 0).scores()).containsExactly(5, 1);
        assertInvalid(
                "field_name",
                () -> backend.vectorFields().createVectorField(NAME, IMAGE, deadline()));
    }

    @Test
    void rejectsUnknownFieldAndWrongDimension() {
        assertInvalid(
                "vector_field",
                () ->
                        attach(
                                new AttachmentBatch.Named(
                                        Ids.of(1), "audio", Vectors.of(new float[3])),
                                null));
        assertInvalid(
                "vector_field",
                () ->
                        backend.vectorFields()
                                .setVectorFieldIndex(
                                        NAME,
                                        "audio",
                                        mode("FLAT-IP"),
                                        IndexParameters.NONE,
                                        deadline()));
        assertInvalid("vectors", () -> attach(images(Ids.of(1), new float[2]), null));
        assertInvalid("vector", () -> searchImages(1, 0));
    }

    @Test
    void attachWithKeyIsAppliedOnceAcrossRestart() throws IOException {
        assertInvalid(
                "vectors", () -> attach(images(Ids.of(1), new float[] {Float.NaN, 0, 0}), KEY));
        AttachmentBatch batch = images(Ids.of(1), new float[] {1, 0, 0});
        attach(batch, KEY);
        engine.checkpoint();
        reopen(CollectionLimits.NONE);

        attach(batch, KEY);
        assertInvalid("ids", () -> attach(batch, null));
        assertThatThrownBy(() -> attach(images(Ids.of(1), new float[] {2, 0, 0}), KEY))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isEqualTo(new LynseError.KeyReused()));
        assertThat(searchImages(1, 0, 0).scores()).containsExactly(0);
    }

    @Test
    void byteLimitIncludesNamedFields() throws IOException {
        long rowBytes = 2L * Float.BYTES + 3L * Short.BYTES;
        AttachmentBatch batch = images(Ids.of(1), new float[3]);
        reopen(new CollectionLimits(0, 3 * rowBytes));
        attach(batch, KEY);
        assertInvalid("vectors", () -> add(4, "one too many"));

        reopen(new CollectionLimits(0, 3 * rowBytes - 1));
        assertInvalid("vectors", () -> attach(images(Ids.of(2), new float[3]), null));
        attach(batch, KEY);
        assertThat(searchImages(0, 0, 0).size()).isEqualTo(1);
    }

    @Test
    void droppedCollectionLosesItsFieldsAndBlobs() throws IOException {
        writeBlob("a", "alphabet");
        engine.checkpoint();
        createCollection();
        reopen(CollectionLimits.NONE);
        assertThat(backend.vectorFields().listVectorFields(NAME)).isEmpty();
        assertThat(readBlob("a", BlobRange.WHOLE)).isEmpty();
    }

    private void createCollection() {
        backend.catalog()
                .openCollection(
                        NAME, new CollectionSpec(2, ElementType.FLOAT32, null), true, deadline());
    }

    private void add(long id, String text) {
        var fields = FieldBlock.of(List.of(Fields.of(Map.of("n", id, "text", text))));
        backend.writes()
                .write(
                        NAME,
                        new RowBatch(
                                WriteKind.ADD, Vectors.of(new float[] {1, 1}), Ids.of(id), fields),
                        null,
                        memory,
                        deadline());
    }

    private void attach(AttachmentBatch batch, @Nullable IdempotencyKey key) {
        backend.vectorFields().attach(NAME, batch, key, memory, deadline());
    }

    private Hits searchImages(float... vector) {
        return backend.vectorFields()
                .searchVectorField(NAME, "image", new Query(vector, TOP), readCall())
                .hits();
    }

    private RowPage page(@Nullable RowCursor after) {
        return backend.reads()
                .readPage(NAME, new PageRequest(LIVE, after, 2, true, true, true), readCall());
    }

    private void writeBlob(String key, String content) {
        backend.blobs().writeBlob(NAME, key, UTF_8.encode(content), memory, deadline());
    }

    private Optional<String> readBlob(String key, BlobRange range) {
        return backend.blobs()
                .readBlob(NAME, key, range, readCall())
                .map(bytes -> UTF_8.decode(bytes).toString());
    }

    private void reopen(CollectionLimits limits) throws IOException {
        engine.close();
        open(limits);
    }

    private void open(CollectionLimits limits) throws IOException {
        engine = Engine.open(EngineSettings.builder(directory).warmUp(false).build());
        var membership =
                NodeMembership.open(
                        engine.directory(), engine.nodeId(), engine.lastLsn().value() > 0);
        backend =
                EngineBackend.create(
                        engine,
                        membership,
                        new HybridClock(System::currentTimeMillis),
                        limits,
                        () -> {});
    }

    private static AttachmentBatch images(Ids ids, float[]... vectors) {
        return new AttachmentBatch.Named(ids, "image", Vectors.of(vectors));
    }

    private static SparseVector sparse(float value) {
        return SparseVector.of(new long[] {7}, new float[] {value});
    }

    private static IndexMode mode(String text) {
        return IndexMode.parse(text).orElseThrow();
    }

    private ReadCall readCall() {
        return new ReadCall(memory, reading, deadline());
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofMinutes(1));
    }

    private static void assertInvalid(String field, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown ->
                                assertThat(thrown.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.InvalidArgument.class,
                                                invalid ->
                                                        assertThat(invalid.field())
                                                                .isEqualTo(field)));
    }
}
