package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.FakeShard.Fault;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tests indexes across shard groups: the mode is recorded immediately, and the index is built in
 * the background.
 */
class ClusterIndexesIT extends TwoGroupTestBase {

    @Test
    void approximateIndexRequiresARowInAnyGroup() {
        assertThatThrownBy(() ->
                        cluster.backend
                                .maintenance()
                                .setIndex(DOCS, HNSW, IndexParameters.NONE, deadline()))
                .isInstanceOf(LynseException.class)
                .hasMessage("Empty database");
        add(Ids.of(1), vectors(1));
        cluster.backend
                .maintenance()
                .setIndex(
                        DOCS, HNSW, new IndexParameters(Map.of(IndexParameter.M, 16)), deadline());
        assertThat(cluster.backend.catalog().describeCollection(DOCS).indexMode()).isEqualTo(HNSW);
        cluster.backend.maintenance().setIndex(DOCS, null, IndexParameters.NONE, deadline());
        assertThat(cluster.backend.catalog().describeCollection(DOCS).indexMode()).isNull();
    }

    @Test
    void requestIndexNeedsNoRowsAndDoesNotWait() {
        cluster.b.index(true, false, "building");
        cluster.backend.maintenance().requestIndex(DOCS, HNSW, IndexParameters.NONE, deadline());
        assertThat(cluster.backend.catalog().describeCollection(DOCS).indexMode()).isEqualTo(HNSW);
    }

    @Test
    void setIndexWaitsForEveryPrimary() throws Exception {
        add(Ids.range(0, 20), vectors(20));
        cluster.b.index(true, false, "building");
        var request =
                CompletableFuture.runAsync(() ->
                        cluster.backend
                                .maintenance()
                                .setIndex(DOCS, HNSW, IndexParameters.NONE, deadline()));
        await().until(() -> cluster.b.indexRequestCount() > 1);
        assertThat(request).isNotDone();
        cluster.b.index(false, false, "ready");
        request.get(1, TimeUnit.MINUTES);
    }

    /** Distances from one group cannot be merged with inner products from another. */
    @Test
    void groupThatMissedAMetricChangeStillScoresWithTheNewMetric() {
        add(Ids.range(0, 20), vectors(20));
        cluster.b.injectFault(Fault.OVERLOADED);
        assertThatThrownBy(() ->
                        cluster.backend
                                .maintenance()
                                .setIndex(
                                        DOCS,
                                        IndexMode.parse("FLAT-L2").orElseThrow(),
                                        IndexParameters.NONE,
                                        FakeCluster.expiringDeadline()))
                .hasMessageContaining("not enough memory")
                .hasMessageContaining("the change is committed to the metadata");

        var nearest = new Query(new float[] {1, 0}, new Query.Options(5, false, 0));
        Hits hits = cluster.backend.search().search(DOCS, nearest, readCall()).hits();
        assertThat(hits.ids())
                .isEqualTo(
                        Ids.of(
                                List.of(
                                        RowId.of(0),
                                        RowId.of(1),
                                        RowId.of(2),
                                        RowId.of(3),
                                        RowId.of(4))));
        assertThat(hits.scores()).containsExactly(0, 1, 4, 9, 16);
    }

    @Test
    void indexBuildContinuesAfterTheDeadline() {
        add(Ids.range(0, 20), vectors(20));
        cluster.b.index(true, false, "building; 20 rows not indexed yet");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThatThrownBy(() ->
                                        cluster.backend
                                                .maintenance()
                                                .setIndex(
                                                        DOCS,
                                                        HNSW,
                                                        IndexParameters.NONE,
                                                        Deadline.after(Duration.ofMillis(1500))))
                                .hasMessageContaining("the build continues")
                                .hasMessageContaining("building; 20 rows")
                                .extracting(failed -> ((LynseException) failed).error())
                                .isInstanceOf(LynseError.OutcomeUnknown.class));
        assertThat(cluster.backend.catalog().describeCollection(DOCS).indexMode()).isEqualTo(HNSW);
    }

    @Test
    void anIndexThatAPrimaryCannotBuildIsAConflictThatNamesTheReason() {
        add(Ids.range(0, 20), vectors(20));
        cluster.a.index(false, true, "exact: the heap is too small");
        assertThatThrownBy(() ->
                        cluster.backend
                                .maintenance()
                                .setIndex(DOCS, HNSW, IndexParameters.NONE, deadline()))
                .hasMessageContaining("the heap is too small")
                .extracting(failed -> ((LynseException) failed).error())
                .isInstanceOf(LynseError.Conflict.class);
    }
}
