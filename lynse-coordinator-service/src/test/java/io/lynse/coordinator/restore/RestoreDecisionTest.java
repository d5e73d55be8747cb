package io.lynse.coordinator.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.reshard.ReshardImages;
import io.lynse.coordinator.restore.RestoreDecision.Cause;
import io.lynse.coordinator.restore.RestoreDecision.Loss;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The collection moves from sg0 to sg0 and sg1. */
class RestoreDecisionTest {
    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final ShardGroupId SG1 = new ShardGroupId("sg1");
    private static final CollectionName NAME = new CollectionName("db", "rows");
    private static final CollectionId SOURCE = new CollectionId(1);
    private static final CollectionId TARGET = new CollectionId(2);
    private static final CollectionId THIRD = new CollectionId(3);

    private final ReshardImages created = ReshardImages.shardNodes(2).create("rows", 4, 1);
    private final ReshardImages sealing = created.start("rows", 2).advance("rows", Phase.SEALING);
    private final ReshardImages uploaded =
            sealing.advance("rows", Phase.SWITCHED).advance("rows", Phase.UPLOADED);
    private final long version = sealing.collection("rows").requireResharding().version();
    private final CollectionAccess open = new CollectionAccess(Mode.OPEN, version);
    private final CollectionAccess retired = new CollectionAccess(Mode.RETIRED, version);
    private final CollectionAccess receiving = new CollectionAccess(Mode.RECEIVING, version - 1);

    @Test
    void oneOpenTargetCompletesTheSwitchWithoutALoss() {
        RestoreDecision decision =
                decide(sealing, Map.of(SOURCE, retired, TARGET, open), Map.of(TARGET, receiving));
        assertThat(decision.image().collections())
                .isEqualTo(sealing.advance("rows", Phase.SWITCHED).image().collections());
        assertThat(decision.losses()).isEmpty();
    }

    @Test
    void aReopenedSourceDisprovesTheSwitch() {
        var reopened = new CollectionAccess(Mode.OPEN, version + 1);
        assertThat(decide(sealing, Map.of(SOURCE, reopened), Map.of(TARGET, open)))
                .isEqualTo(new RestoreDecision(sealing.image(), List.of()));
    }

    @Test
    void aDroppedTargetDisprovesTheSwitch() {
        var catalogs =
                Map.of(
                        SG0,
                        catalog(Map.of(SOURCE, retired, TARGET, open)),
                        SG1,
                        new CheckpointCatalog(Map.of(), TARGET.value() + 1, TARGET::equals));
        assertThat(RestoreDecision.of(sealing.image(), catalogs).image())
                .isEqualTo(sealing.image());
    }

    @Test
    void anIncompleteShardWithoutItsSourceIsALoss() {
        assertThat(decide(uploaded, Map.of(TARGET, open), Map.of(TARGET, receiving)).losses())
                .containsExactly(new Loss(NAME, SG1, Cause.INCOMPLETE_SHARD));
    }

    @Test
    void aGenerationThatTheImageLacksIsALossOnceItIsOpen() {
        assertThat(
                        decide(
                                        created,
                                        Map.of(SOURCE, retired, TARGET, open),
                                        Map.of(TARGET, receiving))
                                .losses())
                .containsExactly(new Loss(NAME, SG0, Cause.NEWER_THAN_IMAGE));
    }

    @Test
    void aGroupWithoutACheckpointLosesItsCollections() {
        assertThat(RestoreDecision.of(created.image(), Map.of()).losses())
                .containsExactly(new Loss(NAME, SG0, Cause.NO_CHECKPOINT));
    }

    @Test
    void aLoadIsSwitchedOnlyIfACheckpointShowsItsSwitch() {
        ClusterImage loading = withLoads(TARGET);
        CheckpointCatalog partial = catalog(Map.of(TARGET, CollectionAccess.INITIAL));
        CheckpointCatalog loaded =
                catalog(Map.of(SOURCE, CollectionAccess.INITIAL, TARGET, CollectionAccess.LOADED));
        CheckpointCatalog switched = catalog(Map.of(TARGET, open));

        assertThat(RestoreDecision.of(loading, Map.of(SG0, loaded, SG1, partial)))
                .isEqualTo(new RestoreDecision(loading, List.of()));
        RestoreDecision whole = RestoreDecision.of(loading, Map.of(SG0, loaded, SG1, switched));
        assertThat(whole.image().visibleCollections())
                .extracting(CollectionImage::id)
                .containsExactly(TARGET);
        assertThat(whole.losses()).isEmpty();
        assertThat(RestoreDecision.of(loading, Map.of(SG0, switched, SG1, partial)).losses())
                .containsExactly(new Loss(NAME, SG1, Cause.INCOMPLETE_SHARD));
    }

    /** The source is dropped in sg0, so one of the two loads has replaced it. */
    @ParameterizedTest
    @CsvSource({"2, 3", "3, 2"})
    void onlyTheFinishedOneOfTwoLoadsIsSwitched(long finishedId, long otherId) {
        var finished = new CollectionId(finishedId);
        var other = new CollectionId(otherId);
        for (var evidence :
                List.of(
                        Map.of(finished, CollectionAccess.LOADED, other, CollectionAccess.INITIAL),
                        Map.of(finished, open, other, CollectionAccess.LOADED))) {
            RestoreDecision decision = decideTwoLoads(evidence);
            assertThat(decision.image().visibleCollections())
                    .extracting(CollectionImage::id)
                    .containsExactly(finished);
            assertThat(decision.losses()).isEmpty();
        }
    }

    @Test
    void twoFinishedLoadsNeedConsentIfNoCheckpointShowsWhichHasSwitched() {
        RestoreDecision decision =
                decideTwoLoads(
                        Map.of(TARGET, CollectionAccess.LOADED, THIRD, CollectionAccess.LOADED));
        assertThat(decision.losses())
                .containsExactly(
                        new Loss(NAME, SG0, Cause.NEWER_THAN_IMAGE),
                        new Loss(NAME, SG1, Cause.NEWER_THAN_IMAGE));
    }

    private RestoreDecision decideTwoLoads(Map<CollectionId, CollectionAccess> access) {
        var withoutSource =
                new CheckpointCatalog(catalog(access).shards(), THIRD.value() + 1, _ -> true);
        return RestoreDecision.of(
                withLoads(TARGET, THIRD), Map.of(SG0, withoutSource, SG1, withoutSource));
    }

    private ClusterImage withLoads(CollectionId... ids) {
        ClusterImage image = created.image();
        for (CollectionId id : ids) {
            var hidden =
                    new CollectionImage(
                            id,
                            new CollectionName("db", "rows", id.value()),
                            4,
                            ElementType.FLOAT32,
                            null,
                            null,
                            CollectionImage.NO_PARAMETERS,
                            BucketTable.striped(List.of(SG0, SG1), 2),
                            0);
            image = image.apply(new MetadataRecord.CollectionDeclared(hidden));
        }
        return image;
    }

    @Test
    void aDroppedGenerationShowsThatACheckpointIsAheadOfTheImage() {
        var droppedSource = new CheckpointCatalog(Map.of(), SOURCE.value() + 1, SOURCE::equals);
        var droppedTarget = new CheckpointCatalog(Map.of(), TARGET.value() + 1, TARGET::equals);
        assertThat(RestoreDecision.reflectsLaterMetadata(created.image(), droppedSource)).isTrue();
        assertThat(RestoreDecision.reflectsLaterMetadata(created.image(), droppedTarget)).isTrue();
        assertThat(
                        RestoreDecision.reflectsLaterMetadata(
                                sealing.image(), catalog(Map.of(TARGET, open))))
                .isFalse();
    }

    private static RestoreDecision decide(
            ReshardImages stored,
            Map<CollectionId, CollectionAccess> first,
            Map<CollectionId, CollectionAccess> second) {
        return RestoreDecision.of(
                stored.image(), Map.of(SG0, catalog(first), SG1, catalog(second)));
    }

    private static CheckpointCatalog catalog(Map<CollectionId, CollectionAccess> access) {
        var shards = new HashMap<CollectionId, CheckpointCatalog.Shard>();
        access.forEach((id, each) -> shards.put(id, new CheckpointCatalog.Shard(NAME, each)));
        return new CheckpointCatalog(shards, TARGET.value() + 1, access::containsKey);
    }
}
