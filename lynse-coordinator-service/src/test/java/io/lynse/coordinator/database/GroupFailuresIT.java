package io.lynse.coordinator.database;

import static io.lynse.coordinator.database.FakeCluster.SG0;
import static io.lynse.coordinator.database.FakeCluster.SG1;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.FakeShard.Fault;
import io.lynse.coordinator.status.NodeState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Tests what a client sees when one shard group rejects a request, drops a connection, is down or
 * has lost a collection, and how the group is reconciled.
 */
class GroupFailuresIT extends TwoGroupTestBase {

    @Test
    void partialWriteListsTheWrittenRows() {
        add(Ids.of(5), vectors(1));
        assertThatThrownBy(() -> add(Ids.range(0, 20), vectors(20)))
                .isInstanceOf(LynseException.class)
                .extracting(failed -> ((LynseException) failed).error())
                .asInstanceOf(type(LynseError.PartialWrite.class))
                .satisfies(partial -> {
                    assertThat(partial.refused()).contains(RowId.of(5));
                    assertThat(partial.unknown()).isEmpty();
                    assertThat(partial.written().size() + partial.refused().size()).isEqualTo(20);
                    assertThat(partial.reason()).contains("external id 5 already exists");
                    assertThat(
                                    cluster.backend
                                            .reads()
                                            .stats(DOCS, false, ReadContext.defaults(), deadline())
                                            .rows())
                            .isEqualTo(partial.written().size() + 1L);
                });
    }

    @Test
    void singleRowRejectionIsReturnedUnchanged() {
        add(Ids.of(5), vectors(1));
        assertRejected("external id 5 already exists", () -> add(Ids.of(5), vectors(1)));
    }

    @Test
    void writeWaitsForRestartedPrimaryToGetANewEpoch() {
        Epoch before = cluster.epoch(SG0);
        cluster.a.restart();
        add(Ids.range(0, 20), vectors(20));
        assertThat(cluster.epoch(SG0)).isGreaterThan(before);
        // The monitor counts the promotion after its commit, which the write may see first.
        await().until(() -> cluster.promotions.count(SG0, PromotionCause.RESTARTED) > 0);
        assertThat(cluster.promotions.count(SG0, PromotionCause.RESTARTED)).isOne();
        assertThat(cluster.epoch(SG1)).isEqualTo(new Epoch(1));
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);
    }

    /** Only that node has the row, so the read must be retried there before its 20 s deadline. */
    @Test
    void retriesAReadWhoseResponseIsLost() {
        add(Ids.of(5), vectors(1));
        for (FakeShard node : List.of(cluster.a, cluster.b)) {
            node.setRowsSender((_, _) -> node.setRowsSender(FakeShard::sendInOneChunk));
        }
        assertThat(
                        cluster.backend
                                .reads()
                                .read(
                                        DOCS,
                                        new RowSelection.ById(Ids.of(5)),
                                        true,
                                        false,
                                        readCall())
                                .size())
                .isOne();
    }

    @Test
    void aRetriedPartCarriesTheSameWriteId() {
        cluster.a.injectFault(Fault.REJECTS_BEFORE_WRITE);
        var writer = Thread.ofVirtual().start(() -> add(Ids.range(0, 20), vectors(20)));
        await().until(() -> cluster.b.writeIds().size() == 1);
        cluster.a.injectFault(Fault.NONE);
        await().until(() -> !writer.isAlive());
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);
        assertThat(cluster.a.writeIds()).hasSize(1);
        assertThat(cluster.a.writeIds().getFirst())
                .hasSize(16)
                .isNotEqualTo(cluster.b.writeIds().getFirst());
    }

    @Test
    void largeBatchIsSentAndRetriedWithoutCopying() {
        var heap = new MemoryBudget("on the heap", 1 << 20);
        var offHeap = new MemoryBudget("outside the heap", 16 << 20);
        int rows = 4_000;
        int dimension = 500; // 8 MB
        cluster.a.injectFault(Fault.REJECTS_BEFORE_WRITE);
        Thread writer;
        try (var memory = new RequestMemory(heap, offHeap)) {
            ByteBuffer body = memory.allocate((long) rows * dimension * Float.BYTES);
            for (int i = 0; i < rows * dimension; i++) body.putFloat(i);
            var vectors = new Vectors(rows, dimension, ElementType.FLOAT32, body.flip());
            writer =
                    Thread.ofVirtual()
                            .start(() ->
                                    cluster.backend
                                            .writes()
                                            .write(
                                                    DOCS,
                                                    new RowBatch(
                                                            WriteKind.ADD,
                                                            vectors,
                                                            Ids.range(0, rows),
                                                            FieldBlock.NONE),
                                                    null,
                                                    memory,
                                                    deadline()));
            await().until(() -> cluster.b.writeIds().size() == 1);
        } // the request's memory is closed while one part is still being retried
        cluster.a.injectFault(Fault.NONE);
        await().until(() -> !writer.isAlive());
        assertThat(offHeap.usedBytes() + heap.usedBytes()).isZero();
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(rows);
        for (int row : new int[] {0, 1, 2, 1_000, rows - 1}) {
            Rows read =
                    cluster.backend
                            .reads()
                            .read(
                                    DOCS,
                                    new RowSelection.ById(Ids.of(row)),
                                    true,
                                    false,
                                    readCall());
            assertThat(read.vectors().row(0))
                    .startsWith(row * dimension, row * dimension + 1)
                    .endsWith(row * dimension + dimension - 1);
        }
    }

    @Test
    void retriesWhileAGroupIsOverloaded() {
        cluster.a.injectFault(Fault.OVERLOADED);
        var writer = Thread.ofVirtual().start(() -> add(Ids.range(0, 20), vectors(20)));
        await().until(() -> cluster.b.writeIds().size() == 1);
        cluster.a.injectFault(Fault.NONE);
        await().until(() -> !writer.isAlive());
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);

        cluster.a.injectFault(Fault.OVERLOADED);
        cluster.b.injectFault(Fault.OVERLOADED);
        assertThatThrownBy(() -> add(Ids.range(20, 20), vectors(20)))
                .extracting(failed -> ((LynseException) failed).error())
                .isInstanceOf(LynseError.Overloaded.class);
    }

    /** A group does not cache the result of a part whose collection it lacked. */
    @Test
    void resendsAPartAfterItsCollectionIsCreated() {
        cluster.a.clearCollections();
        add(Ids.range(0, 20), vectors(20));
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);
        assertThat(cluster.a.writeIds())
                .hasSizeGreaterThan(1)
                .containsOnly(cluster.a.writeIds().getFirst());
        assertThat(cluster.b.writeIds()).hasSize(1);
    }

    @Test
    void retryAfterABrokenConnectionReturnsTheCachedResult() {
        cluster.a.injectFault(Fault.DISCONNECTS_AFTER_WRITE);
        var writer = Thread.ofVirtual().start(() -> add(Ids.range(0, 20), vectors(20)));
        await().until(() -> cluster.a.writeIds().size() == 1);
        cluster.a.injectFault(Fault.NONE);
        await().until(() -> !writer.isAlive());
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);
        assertThat(cluster.a.writeIds()).as("applied once").hasSize(1);
    }

    /**
     * Adds an existing id. The first response is lost, and the retry returns the same rejection.
     */
    @Test
    void retryReturnsTheOriginalRejection() {
        var group = cluster.a;
        int id = 0;
        while (group.writeIds().isEmpty()) add(Ids.of(id++), vectors(1));
        int existingId = id - 1;
        group.injectFault(Fault.DISCONNECTS_AFTER_WRITE);
        var errorMessage = new CompletableFuture<String>();
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        add(Ids.of(existingId), vectors(1));
                        errorMessage.complete("the write was accepted");
                    } catch (LynseException failed) {
                        errorMessage.complete(failed.error().message());
                    }
                });
        await().until(() -> group.writeIds().size() == 2);
        group.injectFault(Fault.NONE);
        assertThat(errorMessage.join()).contains("external id " + existingId + " already exists");
    }

    @Test
    void aWriteThatIsNeverConfirmedIsUnknownAtItsDeadline() {
        cluster.a.injectFault(Fault.DISCONNECTS_AFTER_WRITE);
        assertThatThrownBy(() ->
                        cluster.backend
                                .writes()
                                .write(
                                        DOCS,
                                        batch(Ids.range(0, 20), vectors(20)),
                                        null,
                                        RequestMemory.unbounded(),
                                        FakeCluster.expiringDeadline()))
                .isInstanceOf(LynseException.class)
                .extracting(failed -> ((LynseException) failed).error())
                .asInstanceOf(type(LynseError.PartialWrite.class))
                .satisfies(partial -> {
                    assertThat(partial.refused()).isEmpty();
                    assertThat(partial.unknown()).isNotEmpty();
                    assertThat(partial.unknown().size() + partial.written().size()).isEqualTo(20);
                });
    }

    @Test
    void searchErrorNamesTheUnavailableGroup() {
        add(Ids.range(0, 20), vectors(20));
        cluster.b.stop();
        assertThatThrownBy(() ->
                        cluster.backend
                                .search()
                                .search(
                                        DOCS,
                                        new Query(
                                                new float[] {1, 1}, new Query.Options(5, false, 0)),
                                        readCall()))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("shard group sg1")
                .extracting(failed -> ((LynseException) failed).error())
                .isInstanceOf(LynseError.Unavailable.class);
        await().until(() ->
                cluster.health
                                .node(cluster.authority.image().group(SG1).primary().uri())
                                .map(NodeStatus::state)
                                .orElse(null)
                        == NodeState.UNHEALTHY);
        await().untilAsserted(() ->
                assertThat(cluster.health.group(SG1))
                        .hasValueSatisfying(status ->
                                assertThat(status.reason())
                                        .contains("waiting for")
                                        .contains("unhealthy")));
        cluster.b.start();
        cluster.awaitPrimary(SG1);
        assertThat(
                        cluster.backend
                                .search()
                                .search(
                                        DOCS,
                                        new Query(
                                                new float[] {1, 1}, new Query.Options(5, false, 0)),
                                        readCall())
                                .hits()
                                .size())
                .isEqualTo(5);
    }

    @Test
    void wipedPrimaryIsNotPromotedAndStatusNamesTheExpectedNode() {
        Epoch before = cluster.epoch(SG1);
        cluster.b.wipe("replacement-node");
        await().until(() ->
                cluster.health
                                .node(cluster.authority.image().group(SG1).primary().uri())
                                .map(NodeStatus::state)
                                .orElse(null)
                        == NodeState.OTHER_NODE);
        await().until(() ->
                cluster.health.group(SG1).filter(status -> !status.hasPrimary()).isPresent());
        assertThat(cluster.epoch(SG1)).isEqualTo(before);
        assertThat(cluster.health.group(SG1))
                .hasValueSatisfying(status ->
                        assertThat(status.reason())
                                .contains("expects node node-b")
                                .contains("replacement-node")
                                .contains("wiped or swapped"));
        assertThatThrownBy(() -> add(Ids.range(0, 20), vectors(20)))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("shard group sg1");
    }

    @Test
    void aNodeThatCannotJoinDuringAMetadataOutageIsNotReportedAsACopy() {
        try (var forming = new FakeCluster()) {
            String uri = forming.authority.image().group(SG1).primary().uri();
            forming.authority.setUnavailable(true);
            forming.startMonitoring();

            // This period spans several probes, and each probe attempts the binding.
            await().during(Duration.ofSeconds(1))
                    .until(() ->
                            forming.health
                                    .node(uri)
                                    .filter(node -> node.state() == NodeState.HEALTHY)
                                    .isPresent());

            forming.authority.setUnavailable(false);
            forming.awaitPrimary(SG1);
        }
    }

    @Test
    void returningGroupAppliesMissedCreatesAndDrops() {
        var later = new CollectionName("db", "later");
        cluster.a.stop();
        assertThatThrownBy(() ->
                        cluster.backend
                                .catalog()
                                .openCollection(
                                        later,
                                        UNSET_DIMENSION,
                                        false,
                                        FakeCluster.expiringDeadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .as(
                                                "the collection exists, so the error must not be a"
                                                        + " rejection")
                                        .isInstanceOf(LynseError.OutcomeUnknown.class))
                .hasMessageContaining("shard group sg0");
        assertThat(cluster.backend.catalog().collectionExists(later)).isTrue();
        cluster.backend.catalog().dropCollection(DOCS, FakeCluster.expiringDeadline());
        cluster.a.start();
        await().untilAsserted(() -> assertThat(cluster.a.names()).containsExactly("db/later"));
        cluster.backend
                .writes()
                .write(
                        later,
                        batch(Ids.range(0, 20), vectors(20)),
                        null,
                        RequestMemory.unbounded(),
                        deadline());
    }

    @Test
    void returningGroupAppliesMissedIndexParameters() {
        add(Ids.range(0, 20), vectors(20));
        cluster.backend
                .maintenance()
                .setIndex(DOCS, HNSW, IndexParameters.of(HNSW, Map.of("m", 16)), deadline());
        cluster.a.injectFault(Fault.REJECTS_BEFORE_WRITE);
        assertThatThrownBy(() ->
                        cluster.backend
                                .maintenance()
                                .setIndex(
                                        DOCS,
                                        HNSW,
                                        IndexParameters.of(HNSW, Map.of("m", 32)),
                                        FakeCluster.expiringDeadline()))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("shard group sg0");
        cluster.a.injectFault(Fault.NONE);
        await().untilAsserted(() ->
                assertThat(cluster.a.indexParameters(cluster.id(DOCS)).getM()).isEqualTo(32));
    }

    @Test
    void aPrimaryThatLostACollectionGetsItBackWhileTheWriteWaits() {
        cluster.b.clearCollections();
        add(Ids.range(0, 20), vectors(20));
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);
    }

    @Test
    void permanentlyRejectedRepairDoesNotBlockTheOthers() {
        var bad = new CollectionName("db", "bad");
        cluster.b.rejectCreationOf(bad);
        assertRejected(
                "configured to reject",
                () ->
                        cluster.backend
                                .catalog()
                                .openCollection(bad, UNSET_DIMENSION, false, deadline()));
        cluster.b.clearCollections();
        add(Ids.range(0, 20), vectors(20));
        assertThat(cluster.b.names()).containsExactly("db/docs");
    }
}
