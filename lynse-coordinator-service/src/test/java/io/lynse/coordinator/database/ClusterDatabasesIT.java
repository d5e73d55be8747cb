package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.CatalogOperations.IntegerRouting;
import io.lynse.backend.MaintenanceOperations.Durability;
import io.lynse.coordinator.search.SearchService;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.IndexMode;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Tests the coordinator with two healthy fake shard nodes, using valid and invalid requests. */
class ClusterDatabasesIT extends TwoGroupTestBase {

    @Test
    void aNewCollectionIsOnEveryGroupAndHasItsIndexAtOnce() {
        CollectionInfo info = cluster.backend.catalog().describeCollection(DOCS);
        assertThat(info.indexMode()).isEqualTo(IndexMode.DEFAULT);
        assertThat(info.dimension()).isZero();
        assertThat(cluster.a.names()).containsExactly("db/docs");
        assertThat(cluster.b.names()).containsExactly("db/docs");
        assertThat(cluster.backend.catalog().listCollections("db")).containsExactly(info);
        assertThat(cluster.backend.catalog().listCollections("nothing")).isEmpty();
    }

    @Test
    void searchFindsFirstRowsWhileTheImageHasNoDimension() {
        CollectionImage before = Objects.requireNonNull(cluster.authority.image().collection(DOCS));
        assertThat(before.dimension()).isZero();
        add(Ids.of(7), List.of(new float[] {1, 2}));
        var query = new Query(new float[] {1, 1}, new Query.Options(3, false, 0));
        var late = new SearchService(cluster.groups).search(before, query, readCall());
        assertThat(late.results().getFirst().ids()).isEqualTo(Ids.of(7));
    }

    @Test
    void rowsArePartitionedSearchedAndReadInInsertionOrder() {
        long[] ids = LongStream.range(0, 100).map(i -> 99 - i).toArray();
        assertThat(
                        add(
                                Ids.of(ids),
                                IntStream.range(0, 100).mapToObj(i -> new float[] {1, i}).toList()))
                .isEqualTo(Ids.of(ids));
        assertThat(cluster.a.rows(cluster.id(DOCS))).isPositive();
        assertThat(cluster.b.rows(cluster.id(DOCS)))
                .isEqualTo(100 - cluster.a.rows(cluster.id(DOCS)));

        Hits hits =
                cluster.backend
                        .search()
                        .search(
                                DOCS,
                                new Query(new float[] {0, 1}, new Query.Options(3, true, 0)),
                                readCall())
                        .hits();
        // Ids count down while the second component counts up.
        assertThat(hits.ids()).isEqualTo(Ids.of(0, 1, 2));
        assertThat(hits.scores()).containsExactly(99, 98, 97);
        assertThat(Objects.requireNonNull(hits.fields().get(0)).toMap())
                .isEqualTo(Map.of("n", 99L));

        Rows head =
                cluster.backend
                        .reads()
                        .read(DOCS, new RowSelection.Head(4), true, true, readCall());
        assertThat(head.ids()).isEqualTo(Ids.of(99, 98, 97, 96));
        assertThat(head.vectors().row(3)).containsExactly(1, 3);
        Rows tail =
                cluster.backend
                        .reads()
                        .read(DOCS, new RowSelection.Tail(2), false, false, readCall());
        assertThat(tail.ids()).isEqualTo(Ids.of(1, 0));
        Rows byId =
                cluster.backend
                        .reads()
                        .read(DOCS, new RowSelection.ById(Ids.of(7, 3, 7)), true, true, readCall());
        assertThat(byId.ids()).isEqualTo(Ids.of(7, 3, 7));

        CollectionStats stats =
                cluster.backend.reads().stats(DOCS, false, ReadContext.defaults(), deadline());
        assertThat(stats.rows()).isEqualTo(100);
        assertThat(stats.maxId()).isEqualTo(99);
        assertThat(cluster.backend.reads().fieldNames(DOCS, readCall())).containsExactly("n");
        assertThat(
                        cluster.backend
                                .reads()
                                .hasRow(DOCS, Ids.of(5), ReadContext.defaults(), deadline()))
                .isTrue();
        assertThat(
                        cluster.backend
                                .reads()
                                .hasRow(DOCS, Ids.of(500), ReadContext.defaults(), deadline()))
                .isFalse();
    }

    /** In the fake shard, a condition is the name of a field that a row must have. */
    @Test
    void filteredRowsComeFromAllGroupsInInsertionOrder() {
        long[] ids = LongStream.range(0, 40).map(i -> 39 - i).toArray();
        add(Ids.of(ids), vectors(40));
        Rows selected =
                cluster.backend
                        .reads()
                        .read(
                                DOCS,
                                new RowSelection.Where(new Condition("n")),
                                true,
                                true,
                                readCall());
        assertThat(selected.ids()).isEqualTo(Ids.of(ids));
        assertThat(
                        cluster.backend
                                .reads()
                                .read(
                                        DOCS,
                                        new RowSelection.Where(new Condition("m")),
                                        true,
                                        true,
                                        readCall())
                                .size())
                .isZero();
        Query.Options none = new Query.Options(3, false, 0).where(new Condition("m"));
        assertThat(
                        cluster.backend
                                .search()
                                .search(DOCS, new Query(vectors(1).getFirst(), none), readCall())
                                .hits()
                                .size())
                .isZero();
    }

    @Test
    void batchSearchReturnsOneResultPerQuery() {
        add(Ids.range(0, 50), IntStream.range(0, 50).mapToObj(i -> new float[] {i, -i}).toList());
        var response =
                cluster.backend
                        .search()
                        .batchSearch(
                                DOCS,
                                Vectors.of(new float[] {1, 0}, new float[] {0, 1}),
                                new Query.Options(2, false, 0),
                                readCall());
        assertThat(response.results())
                .extracting(Hits::ids)
                .containsExactly(Ids.of(49, 48), Ids.of(0, 1));
        assertThat(response.holdsTextIds()).isFalse();
    }

    @Test
    void generatedIdsStartAtZeroAndSkipTheCountOfTextRows() {
        assertThat(add(null, vectors(3))).isEqualTo(Ids.range(0, 3));
        assertThat(add(null, vectors(2))).isEqualTo(Ids.range(3, 2));
        var texts = new CollectionName("db", "texts");
        cluster.backend.catalog().openCollection(texts, UNSET_DIMENSION, false, deadline());
        cluster.backend
                .writes()
                .write(
                        texts,
                        batch(Ids.of(List.of(RowId.of("first"), RowId.of("second"))), vectors(2)),
                        null,
                        RequestMemory.unbounded(),
                        deadline());
        assertThat(
                        cluster.backend
                                .writes()
                                .write(
                                        texts,
                                        batch(null, vectors(2)),
                                        null,
                                        RequestMemory.unbounded(),
                                        deadline()))
                .isEqualTo(Ids.range(2, 2));
        assertThat(
                        cluster.backend
                                .reads()
                                .read(texts, new RowSelection.Head(4), false, false, readCall())
                                .ids()
                                .toList())
                .containsExactly(RowId.of("first"), RowId.of("second"), RowId.of(2), RowId.of(3));
    }

    @Test
    void collidingGeneratedIdsAreReplaced() {
        assertThat(add(null, vectors(2))).isEqualTo(Ids.range(0, 2));
        add(Ids.of(2), vectors(1));
        Ids ids = add(null, vectors(40));
        assertThat(ids.size()).isEqualTo(40);
        assertThat(ids.toList())
                .doesNotHaveDuplicates()
                .doesNotContain(RowId.of(0), RowId.of(1), RowId.of(2));
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(43);
        assertThat(
                        cluster.backend
                                .reads()
                                .read(DOCS, new RowSelection.ById(ids), false, false, readCall())
                                .ids()
                                .toList())
                .isEqualTo(ids.toList());
    }

    @Test
    void integerRoutingReportsWhetherTextIdsExist() {
        assertThat(cluster.backend.catalog().integerRouting(DOCS, deadline()))
                .isEqualTo(new IntegerRouting(true, null));
        add(Ids.of(1), vectors(1));
        assertThat(cluster.backend.catalog().integerRouting(DOCS, deadline()))
                .isEqualTo(new IntegerRouting(true, "internal"));
        add(Ids.of(List.of(RowId.of("x"))), vectors(1));
        assertThat(cluster.backend.catalog().integerRouting(DOCS, deadline()))
                .isEqualTo(new IntegerRouting(true, "external"));
    }

    @Test
    void readsAreChargedToTheRequestMemory() {
        int rows = 2_000;
        // 4 MB.
        var vectors =
                new Vectors(
                        rows,
                        500,
                        ElementType.FLOAT32,
                        ByteBuffer.allocate(rows * 500 * Float.BYTES));
        cluster.backend
                .writes()
                .write(
                        DOCS,
                        new RowBatch(WriteKind.ADD, vectors, Ids.range(0, rows), FieldBlock.NONE),
                        null,
                        RequestMemory.unbounded(),
                        deadline());
        var heap = new MemoryBudget("on the heap", 1 << 20);
        var offHeap = new MemoryBudget("outside the heap", 16 << 20);
        try (var memory = new RequestMemory(heap, offHeap)) {
            assertThat(
                            cluster.backend
                                    .reads()
                                    .read(
                                            DOCS,
                                            new RowSelection.Head(rows),
                                            true,
                                            true,
                                            ReadCall.defaults(memory, deadline()))
                                    .vectors()
                                    .count())
                    .isEqualTo(rows);
            assertThat(offHeap.usedBytes()).isGreaterThan(4_000_000);
        }
        try (var memory = new RequestMemory(heap, new MemoryBudget("outside the heap", 3 << 20))) {
            assertThatThrownBy(() ->
                            cluster.backend
                                    .reads()
                                    .read(
                                            DOCS,
                                            new RowSelection.Head(rows),
                                            true,
                                            true,
                                            ReadCall.defaults(memory, deadline())))
                    .extracting(failed -> ((LynseException) failed).error())
                    .isInstanceOfAny(LynseError.PayloadTooLarge.class, LynseError.Overloaded.class);
        }
    }

    @Test
    void deletedRowsAreListedInInsertionOrderAndCompactedOnAllGroups() {
        add(Ids.range(0, 30), vectors(30));
        cluster.backend.writes().setDeleted(DOCS, Ids.of(20, 3, 11, 999), true, null, deadline());
        assertThat(
                        cluster.backend
                                .reads()
                                .read(DOCS, new RowSelection.Deleted(), false, false, readCall())
                                .ids())
                .isEqualTo(Ids.of(3, 11, 20));
        cluster.backend.writes().setDeleted(DOCS, Ids.of(11), false, null, deadline());
        assertThat(cluster.backend.maintenance().compact(DOCS, deadline())).isEqualTo(2);
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(28);
    }

    @Test
    void theFirstInsertFixesTheDimensionForEveryGroup() {
        add(Ids.of(1), List.of(new float[] {1, 2, 3}));
        assertThat(cluster.backend.catalog().describeCollection(DOCS).dimension()).isEqualTo(3);
        assertRejected(
                "Dimension mismatch: expected 3, got 2", () -> add(Ids.range(10, 50), vectors(50)));
        assertRejected(
                "Dimension mismatch: expected 3, got 2",
                () ->
                        cluster.backend
                                .search()
                                .search(
                                        DOCS,
                                        new Query(
                                                new float[] {1, 2}, new Query.Options(1, false, 0)),
                                        readCall()));
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isOne();
    }

    @Test
    void badBatchesReachNoGroup() {
        assertRejected(
                "duplicate external id 7 within the same insert batch",
                () ->
                        add(
                                Ids.of(
                                        LongStream.concat(LongStream.range(0, 40), LongStream.of(7))
                                                .toArray()),
                                vectors(41)));
        var broken = new ArrayList<>(vectors(40));
        broken.set(39, new float[] {1, Float.NaN});
        assertRejected(
                "vectors[39] has a component that is not finite",
                () -> add(Ids.range(0, 40), broken));
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isZero();
    }

    @Test
    void errorNamesTheMissingId() {
        add(Ids.range(0, 10), vectors(10));
        assertRejected(
                "external id 77 does not exist",
                () ->
                        cluster.backend
                                .reads()
                                .read(
                                        DOCS,
                                        new RowSelection.ById(Ids.of(3, 77)),
                                        true,
                                        true,
                                        readCall()));
    }

    @Test
    void tooLongVectorsLeaveTheCollectionAsItWas() {
        assertRejected(
                "vector dimension must be between 1 and 16384, got 16385",
                () ->
                        cluster.backend
                                .writes()
                                .write(
                                        DOCS,
                                        new RowBatch(
                                                WriteKind.ADD,
                                                Vectors.of(new float[16_385]),
                                                null,
                                                FieldBlock.NONE),
                                        null,
                                        RequestMemory.unbounded(),
                                        deadline()));
        add(Ids.range(0, 20), vectors(20));
        var tooLong = new CollectionName("db", "long");
        assertRejected(
                "dim must be at most 16384, got 16385",
                () ->
                        cluster.backend
                                .catalog()
                                .openCollection(
                                        tooLong,
                                        new CollectionSpec(16_385, ElementType.FLOAT32, null),
                                        false,
                                        deadline()));
        assertThat(cluster.backend.catalog().collectionExists(tooLong)).isFalse();
    }

    @Test
    void rowsWrittenThroughThisCoordinatorComeAfterAllThatAreStored() {
        long ahead = (System.currentTimeMillis() + Duration.ofDays(1).toMillis()) << 16;
        add(Ids.of(1), vectors(1));
        cluster.a.setLargestStamp(ahead);
        cluster.b.setLargestStamp(ahead);
        await().until(() -> {
            // Write a new row each time, until the coordinator's clock has advanced
            // past the stamp.
            cluster.backend
                    .writes()
                    .write(
                            DOCS,
                            new RowBatch(
                                    WriteKind.UPSERT,
                                    Vectors.of(new float[] {1, 1}),
                                    Ids.of(System.nanoTime()),
                                    FieldBlock.NONE),
                            null,
                            RequestMemory.unbounded(),
                            deadline());
            Rows last =
                    cluster.backend
                            .reads()
                            .read(DOCS, new RowSelection.Tail(1), false, false, readCall());
            return last.stamps()[0].clock() > ahead;
        });
    }

    @Test
    void recreatedCollectionIsEmptyOnAllGroups() {
        add(Ids.range(0, 20), vectors(20));
        cluster.backend.catalog().openCollection(DOCS, UNSET_DIMENSION, true, deadline());
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isZero();
        assertThat(
                        cluster.backend
                                .reads()
                                .read(DOCS, new RowSelection.Head(5), true, true, readCall())
                                .size())
                .isZero();
        cluster.backend.catalog().createDatabase("db", true, deadline());
        assertThat(cluster.a.names()).isEmpty();
        assertThatThrownBy(() -> cluster.backend.catalog().describeCollection(DOCS))
                .isInstanceOf(LynseException.class)
                .hasMessage("Collection not found: docs");
    }

    @Test
    void durabilityCallsNeedTheCollection() {
        for (Durability durability : Durability.values()) {
            cluster.backend.maintenance().persist(DOCS, durability, deadline());
            assertThatThrownBy(() ->
                            cluster.backend
                                    .maintenance()
                                    .persist(
                                            new CollectionName("db", "nope"),
                                            durability,
                                            deadline()))
                    .hasMessage("Collection not found: nope");
            assertThatThrownBy(() ->
                            cluster.backend
                                    .maintenance()
                                    .persist(
                                            new CollectionName("nope", "c"),
                                            durability,
                                            deadline()))
                    .hasMessage("Database not found: nope");
        }
        assertThat(cluster.backend.maintenance().storagePath(DOCS, deadline()).groups())
                .extracting(path -> path.group())
                .containsExactly("sg0", "sg1");
    }
}
