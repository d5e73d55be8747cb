package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.Backend;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.SparseWeighting;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.formula.FormulaSyntax;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowCursor;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.score.FormulaScorer;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.PathBm25;
import io.lynse.model.text.TextQuery;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Tests text, sparse and named-field searches, pages, blobs and the format gate on two shard
 * groups.
 */
class ClusterAttachmentsIT extends TwoGroupTestBase {
    private static final int ROWS = 20;
    private static final Ids ALL = Ids.range(0, ROWS);
    private static final VectorField IMAGE =
            new VectorField(
                    "image",
                    1,
                    ElementType.FLOAT32,
                    IndexMode.parse("FLAT-L2").orElseThrow(),
                    IndexParameters.NONE);
    private static final Query.Options THREE = new Query.Options(3, false, 0);
    private static final TextQuery APPLE = new TextQuery("apple", List.of(), ROWS, false, null);

    private final RequestMemory memory = RequestMemory.unbounded();
    private final Backend backend = cluster.backend;

    /** Even rows contain "apple" and have the field {@code even}. All texts have two tokens. */
    @BeforeEach
    void addRows() {
        var fields = new ArrayList<@Nullable Fields>();
        for (int row = 0; row < ROWS; row++)
            fields.add(
                    Fields.of(
                            row % 2 == 0
                                    ? Map.of("text", "red apple", "even", true)
                                    : Map.of("text", "red plum")));
        backend.writes()
                .write(
                        DOCS,
                        new RowBatch(
                                WriteKind.ADD,
                                Vectors.of(vectors(ROWS).toArray(float[][]::new)),
                                ALL,
                                FieldBlock.of(fields)),
                        null,
                        memory,
                        deadline());
    }

    @Test
    void aNamedFieldIsMergedByItsOwnMetric() {
        createField();
        attach(named(ALL), null);
        assertThat(searchField(ReadContext.defaults()).ids().toList())
                .isEqualTo(Ids.of(7, 8, 6).toList());

        backend.vectorFields()
                .setVectorFieldIndex(
                        DOCS, "image", IndexMode.DEFAULT, IndexParameters.NONE, deadline());
        assertThat(searchField(ReadContext.defaults()).ids().toList())
                .isEqualTo(Ids.of(19, 18, 17).toList());
        assertThat(cluster.b.vectorFields(cluster.id(DOCS)))
                .isEqualTo(backend.vectorFields().listVectorFields(DOCS));
    }

    @Test
    void anInvalidAttachWritesNothingInAnyGroup() {
        assertRejected("does not exist", () -> attach(named(ALL), null));
        createField();
        assertRejected(
                "external id 20 does not exist", () -> attach(named(Ids.range(0, ROWS + 1)), null));
        assertRejected("duplicate", () -> attach(named(Ids.of(1, 2, 3, 4, 1)), null));
        assertRejected(
                "Dimension mismatch",
                () ->
                        attach(
                                new AttachmentBatch.Named(
                                        Ids.of(1), "image", Vectors.of(new float[2])),
                                null));
        assertThat(searchField(ReadContext.defaults()).size()).isZero();
    }

    @Test
    void anExistingNamedVectorInOneGroupIsReportedAsAPartialWrite() {
        createField();
        attach(named(Ids.of(5)), null);
        assertThatError(() -> attach(named(ALL), null))
                .isInstanceOfSatisfying(
                        LynseError.PartialWrite.class,
                        partial -> {
                            assertThat(partial.refused()).contains(RowId.of(5));
                            assertThat(partial.written()).hasSize(ROWS - partial.refused().size());
                        });
    }

    @Test
    void aKeyedAttachIsAppliedOnce() {
        createField();
        var key = new IdempotencyKey("first");
        attach(named(ALL), key);
        attach(named(ALL), key);
        assertThatError(() -> attach(sparse(), key)).isInstanceOf(LynseError.KeyReused.class);
    }

    @Test
    void aGroupThatLostAFieldIsReconciled() {
        createField();
        cluster.a.clearCollections();
        cluster.alarms.reportCatalog(FakeCluster.SG0);
        await().ignoreExceptions()
                .until(() -> cluster.a.vectorFields(cluster.id(DOCS)).equals(List.of(IMAGE)));
    }

    @Test
    void sparseHitsAreMergedHighestFirst() {
        attach(sparse(), null);
        assertThat(searchSparse(ReadContext.defaults()).ids().toList())
                .isEqualTo(Ids.of(19, 18, 17).toList());
    }

    @Test
    void idfUsesTheFrequenciesOfAllGroups() {
        supportIdf();
        attach(sparse(), null);
        backend.writes().setDeleted(DOCS, Ids.of(0), true, null, deadline());

        float idf = (float) Math.log(0.5 / 19.5 + 1);
        assertThat(searchIdf(ReadContext.defaults()).scores())
                .containsExactly(new float[] {20 * idf, 19 * idf, 18 * idf}, within(1e-6f));
    }

    @Test
    void anOutdatedGroupBlocksIdfButNotOtherSparseSearches() {
        supportIdf();
        attach(sparse(), null);
        cluster.b.reportFormatLevel(FormatLevel.CLUSTER_SETTINGS);
        String uri = cluster.authority.image().group(FakeCluster.SG1).primary().uri();
        await().until(() ->
                cluster.health
                        .formatLevel(uri)
                        .equals(Optional.of(FormatLevel.CLUSTER_SETTINGS.number())));

        assertThatError(() -> searchIdf(ReadContext.defaults()))
                .isInstanceOfSatisfying(
                        LynseError.Unavailable.class,
                        error -> assertThat(error.reason()).contains(uri));
        assertThatError(() ->
                        backend.vectorFields()
                                .searchSparse(
                                        DOCS,
                                        "terms",
                                        component(1),
                                        SparseWeighting.NONE,
                                        THREE,
                                        ReadCall.defaults(memory, deadline())))
                .isInstanceOfSatisfying(
                        LynseError.Unavailable.class,
                        error -> assertThat(error.reason()).contains(uri));
        assertThat(searchSparse(ReadContext.defaults()).size()).isEqualTo(3);
    }

    @Test
    void textScoresUseTheStatisticsOfAllGroups() {
        backend.writes().setDeleted(DOCS, Ids.of(0), true, null, deadline());
        Hits hits = searchText(ReadContext.defaults());
        var expected = new float[9];
        Arrays.fill(expected, (float) Math.log1p((19 - 9 + 0.5) / (9 + 0.5)));
        assertThat(hits.scores()).containsExactly(expected, within(1e-6f));
    }

    @Test
    void pagesKeepInsertionOrderAndAttachments() {
        attach(sparse(), null);
        var ids = new ArrayList<RowId>();
        var attached = new ArrayList<SparseVector>();
        RowCursor after = null;
        do {
            RowPage page =
                    backend.reads()
                            .readPage(
                                    DOCS,
                                    new PageRequest(RowScope.ALL, after, 7, true, true, true),
                                    ReadCall.defaults(memory, deadline()));
            ids.addAll(page.rows().ids().toList());
            page.attachments().forEach(row -> attached.add(row.sparse()));
            after = page.next();
        } while (after != null);
        assertThat(ids).isEqualTo(ALL.toList());
        assertThat(attached).isEqualTo(sparse().vectors());
    }

    @Test
    void deletesAndCountsAreSummed() {
        assertThat(backend.filters().deleteMatching(DOCS, ALL, new Condition("even"), deadline()))
                .isEqualTo(10);
        assertThat(count(RowScope.Tombstones.EXCLUDE)).isEqualTo(10);
        assertThat(count(RowScope.Tombstones.INCLUDE)).isEqualTo(ROWS);
    }

    @Test
    void aDeleteWithASlowFilterIsWrittenInSmallerParts() {
        assertThat(
                        backend.filters()
                                .deleteMatching(
                                        DOCS, ALL, new Condition("even slowly"), deadline()))
                .isEqualTo(10);
        assertThat(count(RowScope.Tombstones.EXCLUDE)).isEqualTo(10);
    }

    @Test
    void blobsAreSpreadByKeyAndListedInUtf8Order() {
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "\uFF21", "\uD83D\uDE00");
        for (String key : keys) writeBlob(backend, key);
        assertThat(cluster.a.blobKeys(cluster.id(DOCS))).isNotEmpty().hasSizeLessThan(keys.size());
        assertThat(backend.blobs().listBlobKeys(DOCS, "e", 3, ReadContext.defaults(), deadline()))
                .isEqualTo(keys.subList(5, 8));
        assertThat(
                        backend.blobs()
                                .readBlob(
                                        DOCS,
                                        "c",
                                        new BlobRange(0, 9),
                                        ReadCall.defaults(memory, deadline())))
                .contains(StandardCharsets.UTF_8.encode("c"));
        assertThat(backend.blobs().deleteBlob(DOCS, "c", deadline())).isTrue();
        assertThat(backend.blobs().deleteBlob(DOCS, "c", deadline())).isFalse();
    }

    @Test
    void everyKindOfSearchCanSkipAnUnavailableGroup() {
        supportIdf();
        createField();
        attach(named(ALL), null);
        attach(sparse(), null);
        List<Function<ReadContext, Hits>> searches =
                List.of(
                        this::searchField,
                        this::searchSparse,
                        this::searchIdf,
                        this::searchText,
                        context ->
                                backend.search()
                                        .search(
                                                DOCS,
                                                new Query(new float[] {1, 1}, THREE),
                                                new ReadCall(memory, context, deadline()))
                                        .hits());
        cluster.b.stop();
        for (var search : searches) {
            ReadContext context = partial();
            assertThat(search.apply(context).size()).isPositive();
            assertThat(context.coverage().groups()).isEqualTo(2);
            assertThat(context.coverage().missing()).containsOnlyKeys("sg1");
        }
        cluster.a.stop();
        for (var search : searches)
            assertThatError(() -> search.apply(partial()))
                    .isInstanceOf(LynseError.Unavailable.class);
    }

    @Test
    void anOutdatedMemberBlocksEveryEntryCallAndCommand() {
        cluster.b.reportFormatLevel(FormatLevel.STREAMS);
        String uri = cluster.authority.image().group(FakeCluster.SG1).primary().uri();
        await().until(() ->
                cluster.health.formatLevel(uri).equals(Optional.of(FormatLevel.STREAMS.number())));
        for (Runnable call :
                List.<Runnable>of(
                        this::createField,
                        () -> attach(sparse(), null),
                        () -> writeBlob(backend, "a"),
                        () -> searchText(ReadContext.defaults()),
                        () -> count(RowScope.Tombstones.INCLUDE))) {
            assertThatError(call::run)
                    .isInstanceOfSatisfying(
                            LynseError.Unavailable.class,
                            error -> assertThat(error.reason()).contains(uri));
        }
        assertThat(cluster.authority.image().formatLevel()).isZero();
    }

    @Test
    void aMemberOfRelease060BlocksTextQueriesOnAPathAndNewerFormulas() {
        cluster.a.reportFormatLevel(FormatLevel.CURRENT);
        cluster.b.reportFormatLevel(FormatLevel.LOG_LAYOUT);
        String current = cluster.authority.image().group(FakeCluster.SG0).primary().uri();
        String uri = cluster.authority.image().group(FakeCluster.SG1).primary().uri();
        await().until(
                        () -> cluster.health.formatLevel(current),
                        Optional.of(FormatLevel.CURRENT.number())::equals);
        await().until(
                        () -> cluster.health.formatLevel(uri),
                        Optional.of(FormatLevel.LOG_LAYOUT.number())::equals);
        TextQuery text =
                TextQuery.onPath("apple", new PathBm25("text", List.of(), 1, 1), 3, false, null);
        var formula = new FormulaScorer(FormulaSyntax.parse(Map.of("max", List.of(1, 2))));
        var scoring = new ScoreRequest(formula, null, null, 3, false);

        for (Runnable call :
                List.<Runnable>of(
                        () ->
                                backend.text()
                                        .searchText(
                                                DOCS, text, ReadCall.defaults(memory, deadline())),
                        () ->
                                backend.search()
                                        .score(
                                                DOCS,
                                                scoring,
                                                ReadCall.defaults(memory, deadline())))) {
            assertThatError(call::run)
                    .isInstanceOfSatisfying(
                            LynseError.Unavailable.class,
                            error -> assertThat(error.reason()).contains(uri));
        }
    }

    @Test
    void anOutdatedCoordinatorBlocksOnlyTheCommands() {
        cluster.authority.propose(
                new Command.AnnounceCoordinator(new LeaseImage.Holder("old", "1"), "http://old:1"),
                deadline());
        assertThatError(this::createField)
                .isInstanceOfSatisfying(
                        LynseError.Unavailable.class,
                        error -> assertThat(error.reason()).contains("http://old:1"));
        writeBlob(backend, "a");
        assertThat(cluster.authority.image().formatLevel()).isZero();
    }

    @Test
    void anOwnerThatIsNoMemberMustReportTheLevelBeforeTheFirstCommand() {
        var owner =
                new QuorumHealth.Owner(
                        NodeAddress.parse("http://owner:7637"),
                        null,
                        RaftRole.NONE,
                        0,
                        0,
                        null,
                        false);
        cluster.authority.setQuorumHealth(new QuorumHealth(List.of(owner), null));
        assertThatError(this::createField)
                .isInstanceOfSatisfying(
                        LynseError.Unavailable.class,
                        error -> assertThat(error.reason()).contains("owner:7637"));
        assertThat(cluster.authority.commands())
                .noneMatch(Command.RaiseFormatLevel.class::isInstance);

        var gate =
                new FormatGate(
                        cluster.authority,
                        cluster.health,
                        (_, _) -> FormatLevel.ATTACHMENTS.number());
        cluster.backend(cluster.authority, cluster.groups, gate, 0)
                .vectorFields()
                .createVectorField(DOCS, IMAGE, deadline());
        assertThat(backend.vectorFields().listVectorFields(DOCS)).containsExactly(IMAGE);
    }

    @Test
    void theFirstEntryRecordsTheLevelForCoordinatorsThatHaveSeenNoMember() {
        writeBlob(backend, "a");
        await().until(() ->
                cluster.authority.image().formatLevel() == FormatLevel.ATTACHMENTS.number());
        var gate =
                new FormatGate(
                        cluster.authority,
                        new ClusterHealth(),
                        (_, _) -> FormatLevel.VECTORS.number());
        Backend restarted = cluster.backend(cluster.authority, cluster.groups, gate, 0);
        assertThat(restarted.blobs().deleteBlob(DOCS, "a", deadline())).isTrue();
    }

    @Test
    void noRequestRaisesALevelThatNeedsTheFinalization() {
        cluster.a.reportFormatLevel(FormatLevel.CURRENT);
        cluster.b.reportFormatLevel(FormatLevel.CURRENT);
        FormatGate gate = cluster.gate(cluster.authority);
        var groups = cluster.authority.image().groups().keySet();
        for (var group : groups)
            await().until(() -> !gate.hasOutdatedMember(FormatLevel.CURRENT, group));
        for (FormatLevel level :
                List.of(FormatLevel.PACKS, FormatLevel.VECTOR_STORAGE, FormatLevel.CURRENT)) {
            assertThatError(() -> gate.requireEverywhere(level, deadline()))
                    .isInstanceOf(LynseError.Conflict.class);
            assertThat(gate.allowsEntries(level, groups)).isFalse();
        }
        assertThat(cluster.authority.commands())
                .noneMatch(Command.RaiseFormatLevel.class::isInstance);

        gate.adoptRestoredLevel(FormatLevel.VECTOR_STORAGE, groups.iterator().next(), deadline());
        assertThat(gate.allowsEntries(FormatLevel.VECTOR_STORAGE, groups)).isTrue();
    }

    @Test
    void theRowLimitRefusesNewRowsButNotUpdates() {
        Backend limited =
                cluster.backend(
                        cluster.authority, cluster.groups, cluster.gate(cluster.authority), ROWS);
        Vectors all = Vectors.of(vectors(ROWS + 1).toArray(float[][]::new));
        assertRejected(
                "21 would exceed",
                () ->
                        limited.writes()
                                .write(
                                        DOCS,
                                        new RowBatch(
                                                WriteKind.UPSERT,
                                                all,
                                                Ids.range(0, ROWS + 1),
                                                FieldBlock.NONE),
                                        null,
                                        memory,
                                        deadline()));
        var update =
                new RowBatch(
                        WriteKind.UPSERT, Vectors.of(new float[2]), Ids.of(3), FieldBlock.NONE);
        assertThat(limited.writes().write(DOCS, update, null, memory, deadline()).size()).isOne();
    }

    private static ReadContext partial() {
        return new ReadContext(ReadContext.Consistency.DEFAULT, ReadContext.From.PRIMARY, true);
    }

    private void createField() {
        backend.vectorFields().createVectorField(DOCS, IMAGE, deadline());
    }

    private void attach(AttachmentBatch batch, @Nullable IdempotencyKey key) {
        backend.vectorFields().attach(DOCS, batch, key, memory, deadline());
    }

    /** Each row's only component is its id. */
    private static AttachmentBatch named(Ids ids) {
        return new AttachmentBatch.Named(
                ids,
                "image",
                Vectors.of(
                        IntStream.range(0, ids.size())
                                .mapToObj(row -> new float[] {(float) ids.intAt(row)})
                                .toArray(float[][]::new)));
    }

    private static AttachmentBatch.Sparse sparse() {
        return new AttachmentBatch.Sparse(
                ALL, IntStream.range(0, ROWS).mapToObj(row -> component(row + 1)).toList());
    }

    private static SparseVector component(int value) {
        return SparseVector.of(new long[] {4}, new float[] {value});
    }

    private Hits searchField(ReadContext context) {
        return backend.vectorFields()
                .searchVectorField(
                        DOCS,
                        "image",
                        new Query(new float[] {7.25f}, THREE),
                        new ReadCall(memory, context, deadline()))
                .hits();
    }

    private Hits searchSparse(ReadContext context) {
        return backend.vectorFields()
                .searchSparse(
                        DOCS,
                        component(1),
                        SparseWeighting.NONE,
                        THREE,
                        new ReadCall(memory, context, deadline()));
    }

    private void supportIdf() {
        cluster.a.reportFormatLevel(FormatLevel.ROW_CHANGES);
        cluster.b.reportFormatLevel(FormatLevel.ROW_CHANGES);
        await().ignoreExceptions().until(() -> searchIdf(ReadContext.defaults()).size() == 0);
    }

    private Hits searchIdf(ReadContext context) {
        return backend.vectorFields()
                .searchSparse(
                        DOCS,
                        component(1),
                        SparseWeighting.IDF,
                        THREE,
                        new ReadCall(memory, context, deadline()));
    }

    private Hits searchText(ReadContext context) {
        return backend.text().searchText(DOCS, APPLE, new ReadCall(memory, context, deadline()));
    }

    private long count(RowScope.Tombstones tombstones) {
        return backend.filters()
                .count(DOCS, new RowScope(null, tombstones), ReadCall.defaults(memory, deadline()));
    }

    private void writeBlob(Backend target, String key) {
        target.blobs().writeBlob(DOCS, key, StandardCharsets.UTF_8.encode(key), memory, deadline());
    }
}
