package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The number of shard groups of a new collection. */
class CollectionShardsIT extends TwoGroupTestBase {

    @Test
    void narrowCollectionsAreSpreadEvenlyAndStoreAllTheirRows() {
        upgradeMembers();
        assertThat(create("first", 1)).containsExactly(FakeCluster.SG0);
        assertThat(create("second", 1)).containsExactly(FakeCluster.SG1);
        assertThat(create("docs", 1)).containsExactly(FakeCluster.SG0);
        assertThat(create("wide", 2)).containsExactly(FakeCluster.SG0, FakeCluster.SG1);
        add(Ids.range(0, 20), vectors(20));
        assertThat(cluster.a.rows(cluster.id(DOCS))).isEqualTo(20);
        assertThat(cluster.b.rows(cluster.id(DOCS))).isNegative();
    }

    @Test
    void aRejectedRequestKeepsTheExistingCollection() {
        CollectionId before = cluster.id(DOCS);
        assertRejected("shards must be at most 2", () -> create("docs", 3));
        cluster.b.reportFormatLevel(FormatLevel.CLUSTER_SETTINGS);
        awaitLevel(FakeCluster.SG1, FormatLevel.CLUSTER_SETTINGS);
        assertThatError(() -> create("docs", 1)).isInstanceOf(LynseError.Unavailable.class);
        assertThat(cluster.id(DOCS)).isEqualTo(before);
    }

    private List<ShardGroupId> create(String collection, int shards) {
        var name = new CollectionName("db", collection);
        var spec = new CollectionSpec(0, ElementType.FLOAT32, null, shards);
        CollectionId id =
                cluster.backend.catalog().openCollection(name, spec, true, deadline()).id();
        return cluster.authority.image().collection(id).orElseThrow().table().groups();
    }
}
