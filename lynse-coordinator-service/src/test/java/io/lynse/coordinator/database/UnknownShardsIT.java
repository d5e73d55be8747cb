package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.reshard.ReshardImages;
import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Each test gives a coordinator metadata that lacks the collection on the fake shard nodes. */
class UnknownShardsIT extends TwoGroupTestBase {
    private static final CollectionId ID = new CollectionId(1);
    private static final CollectionImage SAME_ID =
            ReshardImages.shardNodes(2).create("other", 4, 1).collection("other");

    @Test
    void aCollectionWithTheIdOfAnUnknownShardIsNotDropped() {
        var metadata = metadataWith(SAME_ID);
        var catalog = cluster.backend(metadata, cluster.groups).catalog();
        // The refused creation finds the unknown shards.
        assertThatError(() -> catalog.openCollection(DOCS, UNSET_DIMENSION, false, deadline()))
                .isInstanceOf(LynseError.Conflict.class);

        assertThatError(() -> catalog.dropCollection(SAME_ID.name(), deadline()))
                .isInstanceOf(LynseError.Conflict.class);
        assertThatError(() -> catalog.dropDatabase("db", deadline()))
                .isInstanceOf(LynseError.Conflict.class);
        assertThat(metadata.image().generationIds()).containsExactly(ID);
    }

    @Test
    void aDiscardSkipsTheIdsThatFollowTheShard() {
        var metadata =
                new InMemoryAuthority(dropped().withFormatLevel(FormatLevel.DATA_SAFETY.number()));

        assertThat(monitor(metadata).discard(FakeCluster.SG0, ID, true, deadline()))
                .isEqualTo(DOCS);

        assertThat(metadata.image().nextCollectionId()).isGreaterThan(ID.value() + 1);
    }

    @Test
    void theFinalizationWaitsOnlyForDropsThatTheReconciliationApplies() {
        assertThatError(() ->
                        monitor(new InMemoryAuthority(dropped())).requireDropsApplied(deadline()))
                .isInstanceOf(LynseError.Unavailable.class);

        for (var metadata :
                List.of(cluster.authority, metadataWith(SAME_ID), metadataWith(resharded())))
            assertThatNoException()
                    .isThrownBy(() -> monitor(metadata).requireDropsApplied(deadline()));
    }

    @Test
    void theOldShardOfAnIncompleteShardIsNotUnknown() {
        var monitor =
                monitor(
                        new InMemoryAuthority(
                                metadataWith(resharded())
                                        .image()
                                        .withFormatLevel(FormatLevel.DATA_SAFETY.number())));

        assertThatError(() -> monitor.discard(FakeCluster.SG0, ID, true, deadline()))
                .isInstanceOf(LynseError.NotFound.class);
        assertThat(monitor.hasUnknownShards()).isFalse();
    }

    private static CollectionImage resharded() {
        CollectionImage started =
                ReshardImages.shardNodes(2)
                        .create("docs", 4, 1)
                        .start("docs", 2)
                        .collection("docs");
        return started.in(started.requireResharding().target()).withResharding(null);
    }

    private ClusterImage dropped() {
        return cluster.authority.image().apply(new MetadataRecord.CollectionDropped(ID));
    }

    private InMemoryAuthority metadataWith(CollectionImage collection) {
        return new InMemoryAuthority(
                dropped().apply(new MetadataRecord.CollectionDeclared(collection)));
    }

    private UnknownShardMonitor monitor(InMemoryAuthority metadata) {
        return new UnknownShardMonitor(
                metadata,
                new LeaderCommands(metadata, cluster.leadership),
                cluster.health,
                cluster.groups,
                cluster.alarms);
    }
}
