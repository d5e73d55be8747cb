package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.FakeShard.Fault;
import io.lynse.error.LynseError;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Tests that a multi-step operation that fails partway is not reported as having had no effect. */
class PartialSchemaChangeIT extends TwoGroupTestBase {

    @Test
    void doesNotDropIfTheReplacementIsInvalid() {
        add(Ids.range(0, 20), vectors(20));

        assertRejected(
                "dim must be at most 16384",
                () ->
                        cluster.backend
                                .catalog()
                                .openCollection(
                                        DOCS,
                                        new CollectionSpec(16_385, ElementType.FLOAT32, null),
                                        true,
                                        deadline()));

        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .rows())
                .isEqualTo(20);
    }

    /**
     * A plain rejection would invite a retry, which drops rows that others have written in the
     * meantime.
     */
    @Test
    void partialRecreateIsReportedAsOutcomeUnknown() {
        cluster.a.injectFault(Fault.REJECTS_BEFORE_WRITE);

        assertThatError(() ->
                        cluster.backend
                                .catalog()
                                .openCollection(
                                        DOCS,
                                        UNSET_DIMENSION,
                                        true,
                                        FakeCluster.expiringDeadline()))
                .isInstanceOf(LynseError.OutcomeUnknown.class)
                .extracting(LynseError::message)
                .asString()
                .contains("a retry will first drop whatever exists by then")
                .contains("shard group sg0");
        assertThatError(() ->
                        cluster.backend
                                .catalog()
                                .createDatabase("db", true, FakeCluster.expiringDeadline()))
                .isInstanceOf(LynseError.OutcomeUnknown.class);
    }

    /**
     * The next id already belongs to another collection. Its rows would appear under the new name
     * and be dropped with it.
     */
    @Test
    void rejectsCreateWhileTheMetadataIsOlderThanAGroup() {
        var other = new CollectionName("db", "other");
        cluster.a.reportLargestCollectionId(cluster.authority.image().nextCollectionId());
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        cluster.health
                                .outdatedMetadataReason(cluster.authority.image())
                                .isPresent());

        assertThatError(() ->
                        cluster.backend
                                .catalog()
                                .openCollection(other, UNSET_DIMENSION, false, deadline()))
                .isInstanceOf(LynseError.Conflict.class)
                .extracting(LynseError::message)
                .asString()
                .contains("restored to an older state", "metadata recover");
        assertThat(cluster.backend.catalog().collectionExists(other)).isFalse();
        assertThat(
                        cluster.backend
                                .catalog()
                                .openCollection(DOCS, UNSET_DIMENSION, false, deadline())
                                .name())
                .isEqualTo(DOCS);
    }

    /** The group may have a shard with the next id, if the metadata was rolled back. */
    @Test
    void beforeTheFinalizationANewCoordinatorDeclaresNothingOnAGroupThatItHasNotSeen() {
        var other = new CollectionName("db", "other");
        cluster.a.close();
        cluster.b.close();
        var restarted = cluster.backend(cluster.authority, cluster.groups).catalog();

        assertThatError(() ->
                        restarted.openCollection(
                                other, UNSET_DIMENSION, false, FakeCluster.expiringDeadline()))
                .isNotInstanceOf(LynseError.OutcomeUnknown.class);
        assertThat(restarted.collectionExists(other)).isFalse();
    }

    /** The other group has already removed its tombstoned rows permanently. */
    @Test
    void partialCompactionIsReportedAsOutcomeUnknown() {
        add(Ids.range(0, 20), vectors(20));
        cluster.backend.writes().setDeleted(DOCS, Ids.range(0, 20), true, null, deadline());
        cluster.a.injectFault(Fault.REJECTS_BEFORE_WRITE);

        assertThatError(() ->
                        cluster.backend.maintenance().compact(DOCS, FakeCluster.expiringDeadline()))
                .isInstanceOf(LynseError.OutcomeUnknown.class)
                .extracting(LynseError::message)
                .asString()
                .contains("shard group sg0");
    }
}
