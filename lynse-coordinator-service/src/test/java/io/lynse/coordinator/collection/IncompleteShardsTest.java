package io.lynse.coordinator.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.reshard.ReshardImages;
import io.lynse.coordinator.reshard.ShardRepairPlan;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class IncompleteShardsTest {
    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final CollectionName NAME = new CollectionName("db", "rows");
    private static final CollectionId SOURCE = new CollectionId(1);
    private static final CollectionId TARGET = new CollectionId(2);

    private final ReshardImages created = ReshardImages.shardNodes(2).create("rows", 4, 1);
    private final ReshardImages sealing = created.start("rows", 2).advance("rows", Phase.SEALING);
    private final ReshardImages uploaded =
            sealing.advance("rows", Phase.SWITCHED).advance("rows", Phase.UPLOADED);
    private final long version = sealing.collection("rows").requireResharding().version();
    private final CollectionAccess open = new CollectionAccess(Mode.OPEN, version);
    private final CollectionAccess retired = new CollectionAccess(Mode.RETIRED, version);
    private final CollectionAccess receiving = new CollectionAccess(Mode.RECEIVING, version - 1);

    @Test
    void aMissingShardIsNotCreatedAndTheOldShardIsKept() {
        assertThat(
                        repairs(
                                uploaded.finish("rows").image(),
                                Map.of(SOURCE, CollectionAccess.INITIAL)))
                .isEmpty();
    }

    @Test
    void aReceivingShardIsNotOpened() {
        assertThat(repairs(uploaded.image(), Map.of(SOURCE, retired, TARGET, receiving))).isEmpty();
    }

    @Test
    void theTargetOfAnAbandonedSwitchIsClosed() {
        var abandoned = new CollectionAccess(Mode.OPEN, version - 2);
        assertThat(repairs(uploaded.image(), Map.of(SOURCE, retired, TARGET, abandoned)))
                .containsExactly(
                        new CatalogRepair.SetAccess(
                                TARGET, new CollectionAccess(Mode.RECEIVING, version - 2)));
    }

    @Test
    void theOldShardIsDroppedOnceTheShardIsComplete() {
        assertThat(repairs(uploaded.finish("rows").image(), Map.of(SOURCE, retired, TARGET, open)))
                .containsExactly(new CatalogRepair.Drop(SOURCE));
    }

    @Test
    void aDelayedRepairCannotCloseACompleteShard() {
        CollectionAccess repairing =
                IncompleteShards.duringRepair(
                        uploaded.collection("rows"), CollectionAccess.MISSING);
        assertThat(receiving.allowsChangeTo(repairing)).isTrue();
        assertThat(open.allowsChangeTo(repairing)).isFalse();
    }

    @Test
    void aLoadedShardIsCompleteFromVersionOneAndIsNeverCopiedFromTheReplacedRows() {
        CollectionImage base = uploaded.collection("rows");
        var loaded =
                new CollectionImage(
                        TARGET,
                        NAME,
                        4,
                        base.elementType(),
                        null,
                        null,
                        base.indexParameters(),
                        base.table(),
                        0,
                        List.of(),
                        List.of(),
                        base.properties(),
                        new CollectionId(3),
                        base.resharding());

        assertThat(IncompleteShards.mustClose(loaded, TARGET, CollectionAccess.INITIAL)).isTrue();
        assertThat(IncompleteShards.isIncomplete(loaded, new CollectionAccess(Mode.OPEN, 1)))
                .isFalse();
        assertThat(IncompleteShards.source(loaded, (_, _) -> retired)).isEmpty();
        assertThat(IncompleteShards.source(base, (_, _) -> retired)).isPresent();
    }

    @Test
    void aRepairCopiesNoShardOfADroppedCollectionWithTheSameName() {
        CollectionImage recreated =
                created.create("later", 4, 1)
                        .start("later", 2)
                        .advance("later", Phase.SWITCHED)
                        .advance("later", Phase.UPLOADED)
                        .finish("later")
                        .collection("later");
        var dropped =
                new CollectionInfo(SOURCE, recreated.name(), 4, ElementType.FLOAT32, null, null);
        var catalog =
                new GroupCatalog(
                        List.of("db"),
                        List.of(dropped),
                        Map.of(),
                        Map.of(),
                        Map.of(SOURCE, open),
                        Map.of());

        ShardRepairPlan plan =
                ShardRepairPlan.of(
                        recreated, Map.of(SG0, catalog, new ShardGroupId("sg1"), catalog));

        assertThat(plan.shards()).hasSize(2);
        assertThat(plan.sources()).isEmpty();
    }

    private static List<CatalogRepair> repairs(
            ClusterImage image, Map<CollectionId, CollectionAccess> access) {
        List<CollectionInfo> stored =
                access.keySet().stream()
                        .map(id -> new CollectionInfo(id, NAME, 4, ElementType.FLOAT32, null, null))
                        .toList();
        var catalog = new GroupCatalog(List.of("db"), stored, Map.of(), Map.of(), access, Map.of());
        return ((CatalogDiff.Comparison.Differs) CatalogDiff.between(image, SG0, catalog))
                .repairs();
    }
}
