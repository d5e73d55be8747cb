package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.reshard.ReshardImages;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

class ReshardingLossTest {
    private static final ShardGroupId GROUP = new ShardGroupId("sg1");

    private final ReshardImages created = ReshardImages.shardNodes(2).create("rows", 4, 1);
    private final ReshardImages sealing = created.start("rows", 2).advance("rows", Phase.SEALING);
    private final ReshardImages switched = sealing.advance("rows", Phase.SWITCHED);
    private final ReshardImages uploaded = switched.advance("rows", Phase.UPLOADED);

    @Test
    void nothingIsAtRiskBeforeTheSwitch() {
        for (ReshardImages state : List.of(created, sealing)) {
            assertThat(ReshardingLoss.ofPromotion(state.image(), GROUP)).isEmpty();
            assertThat(ReshardingLoss.ofRestore(state.image(), GROUP)).isEmpty();
        }
    }

    @Test
    void aPromotionIsAtRiskAtAnyTimeAfterTheSwitch() {
        for (ReshardImages state : List.of(switched, uploaded, uploaded.finish("rows"))) {
            assertThat(ReshardingLoss.ofPromotion(state.image(), GROUP).orElseThrow())
                    .contains("db/rows");
        }
    }

    @Test
    void aRestoreIsAtRiskOnlyUntilTheUpload() {
        assertThat(ReshardingLoss.ofRestore(switched.image(), GROUP).orElseThrow())
                .contains("db/rows");
        assertThat(ReshardingLoss.ofRestore(uploaded.image(), GROUP)).isEmpty();
    }

    @Test
    void aGroupThatHasLeftTheCollectionIsNotAtRisk() {
        ReshardImages narrowed = reshard(ReshardImages.shardNodes(2), "rows", 2, 1);
        assertThat(
                        Stream.of(new ShardGroupId("sg0"), GROUP)
                                .map(group -> ReshardingLoss.ofRestore(narrowed.image(), group)))
                .filteredOn(Optional::isPresent)
                .hasSize(1);
    }

    @Test
    void recoveredMetadataMayLackASwitch() {
        assertThat(ReshardingLoss.ofMetadataRecovery(sealing.image(), GROUP).orElseThrow())
                .contains("db/rows");
        assertThat(ReshardingLoss.ofMetadataRecovery(switched.image(), GROUP)).isEmpty();
    }

    @Test
    void aLongListIsShortened() {
        ReshardImages many = ReshardImages.shardNodes(2);
        for (int i = 0; i < 12; i++) many = reshard(many, "rows" + i, 1, 2);
        assertThat(ReshardingLoss.ofPromotion(many.image(), GROUP).orElseThrow())
                .contains("db/rows0", "and 2 more");
    }

    private static ReshardImages reshard(ReshardImages before, String name, int from, int to) {
        return before.create(name, 4, from)
                .start(name, to)
                .advance(name, Phase.SEALING)
                .advance(name, Phase.SWITCHED);
    }
}
