package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.FakeShard.Mood;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Deadline;
import io.lynse.model.Hits;
import io.lynse.model.Ids;
import io.lynse.model.IndexMode;
import io.lynse.model.IndexParameter;
import io.lynse.model.IndexParameters;
import io.lynse.model.Query;
import io.lynse.model.Reading;
import io.lynse.model.RowId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests indexes across shard groups: the mode is recorded immediately, and the index is built in the background. */
class ClusterIndexesIT extends DocsOverTwoGroups {

    @Test
    void anApproximateIndexNeedsARowSomewhereAndReachesEmptyGroupsToo() {
        assertThatThrownBy(() -> cluster.backend.maintenance().setIndex(DOCS, HNSW, IndexParameters.NONE, soon()))
                .isInstanceOf(LynseException.class).hasMessage("Empty database");
        add(Ids.of(1), vectors(1));
        cluster.backend.maintenance().setIndex(DOCS, HNSW, new IndexParameters(Map.of(IndexParameter.M, 16)), soon());
        assertThat(cluster.backend.catalog().describeCollection(DOCS).indexMode()).isEqualTo(HNSW);
        cluster.backend.maintenance().setIndex(DOCS, null, IndexParameters.NONE, soon());
        assertThat(cluster.backend.catalog().describeCollection(DOCS).indexMode()).isNull();
    }

    @Test
    void anIndexIsBuiltWhenEveryPrimaryHasBuiltIt() throws Exception {
        add(Ids.range(0, 20), vectors(20));
        cluster.b.index(true, false, "building");
        var asked = CompletableFuture.runAsync(() -> cluster.backend.maintenance().setIndex(DOCS, HNSW, IndexParameters.NONE, soon()));
        await().until(() -> cluster.b.indexQuestions() > 1);
        assertThat(asked).isNotDone();
        cluster.b.index(false, false, "ready");
        asked.get(1, TimeUnit.MINUTES);
    }

    /** Distances from one group cannot be merged with inner products from another. */
    @Test
    void aGroupThatHasNotHeardOfAnotherMetricScoresByItAllTheSame() {
        add(Ids.range(0, 20), vectors(20));
        cluster.b.feel(Mood.HAS_NO_ROOM);
        assertThatThrownBy(() -> cluster.backend.maintenance().setIndex(DOCS, IndexMode.parse("FLAT-L2").orElseThrow(), IndexParameters.NONE, FakeCluster.expiringDeadline()))
                .hasMessageContaining("no room").hasMessageContaining("the change is committed to the metadata");

        var nearest = new Query(new float[] {1, 0}, new Query.Options(5, false, 0));
        Hits hits = cluster.backend.search().search(DOCS, nearest, RequestMemory.unbounded(), Reading.usual(), soon()).hits();
        assertThat(hits.ids()).isEqualTo(Ids.of(List.of(RowId.of(0), RowId.of(1), RowId.of(2), RowId.of(3), RowId.of(4))));
        assertThat(hits.scores()).containsExactly(0, 1, 4, 9, 16);
    }

    @Test
    void anIndexThatIsNotBuiltByTheDeadlineIsRecordedAndSaysThatTheBuildGoesOn() {
        add(Ids.range(0, 20), vectors(20));
        cluster.b.index(true, false, "building, 20 rows are scanned until it is done");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThatThrownBy(() -> cluster.backend.maintenance().setIndex(DOCS, HNSW, IndexParameters.NONE, Deadline.after(Duration.ofMillis(1500))))
                .hasMessageContaining("the build continues").hasMessageContaining("building, 20 rows")
                .extracting(failed -> ((LynseException) failed).error()).isInstanceOf(LynseError.OutcomeUnknown.class));
        assertThat(cluster.backend.catalog().describeCollection(DOCS).indexMode()).isEqualTo(HNSW);
    }

    @Test
    void anIndexThatAPrimaryCannotBuildIsAConflictThatNamesTheReason() {
        add(Ids.range(0, 20), vectors(20));
        cluster.a.index(false, true, "exact: the heap is too small");
        assertThatThrownBy(() -> cluster.backend.maintenance().setIndex(DOCS, HNSW, IndexParameters.NONE, soon()))
                .hasMessageContaining("the heap is too small")
                .extracting(failed -> ((LynseException) failed).error()).isInstanceOf(LynseError.Conflict.class);
    }
}
