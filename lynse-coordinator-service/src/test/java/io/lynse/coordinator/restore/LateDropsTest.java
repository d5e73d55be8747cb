package io.lynse.coordinator.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.reshard.ReshardImages;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Generation;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class LateDropsTest {
    private static final CollectionName NAME = new CollectionName("db", "rows");
    private static final CollectionId OLD = new CollectionId(1);
    private static final CheckpointCatalog APPLIED =
            new CheckpointCatalog(Map.of(), 2, OLD::equals);

    private final ReshardImages created = ReshardImages.shardNodes(2).create("rows", 4, 2);
    private final CollectionImage definition = created.collection("rows");
    private final ClusterImage dropped =
            created.image()
                    .withFormatLevel(FormatLevel.DATA_SAFETY.number())
                    .apply(new MetadataRecord.CollectionDropped(OLD));

    @Test
    void aCollectionIsKeptIfNoCheckpointHasItsDrop() {
        for (ClusterImage image :
                List.of(dropped, created.image().apply(new MetadataRecord.DatabaseDropped("db")))) {
            LateDrops late = decide(image, stores(OLD), CheckpointCatalog.EMPTY);
            assertThat(late.image().collection(NAME)).isEqualTo(definition);
            assertThat(late.image().databases()).contains("db");
            assertThat(late.image().drops().ids()).isEmpty();
            assertThat(late.notices()).singleElement().asString().contains("db/rows");
        }
    }

    @Test
    void theRemainingShardsBecomeUnknownIfOneCheckpointHasTheDrop() {
        LateDrops late = decide(dropped, stores(OLD), APPLIED);
        assertThat(late.image().collections()).isEmpty();
        assertThat(late.image().isDropped(OLD)).isFalse();
        assertThat(late.notices()).hasSize(1);
    }

    @Test
    void aDropInEveryCheckpointIsFinal() {
        assertThat(decide(dropped, APPLIED, APPLIED)).isEqualTo(new LateDrops(dropped, List.of()));
    }

    @Test
    void aSuccessorKeepsTheNameOnlyIfACheckpointHasIt() {
        var declare =
                new Command.DeclareCollection(
                        NAME, new CollectionSpec(4, ElementType.FLOAT32, null), null);
        ClusterImage recreated =
                dropped.apply(
                        ((Decision.Accepted) Decision.decide(dropped, declare))
                                .records()
                                .getFirst());
        assertThat(decide(recreated, stores(OLD), stores(OLD)).image().collection(NAME))
                .isEqualTo(definition);
        LateDrops late = decide(recreated, stores(OLD), stores(new CollectionId(2)));
        assertThat(late.image()).isEqualTo(recreated);
        assertThat(late.notices()).hasSize(1);
    }

    @Test
    void aDropThatOnlyACheckpointHasIsNamed() {
        assertThat(LateDrops.afterImage(created.image(), Map.of(new ShardGroupId("sg0"), APPLIED)))
                .singleElement()
                .asString()
                .contains("db/rows");
    }

    @Test
    void everyFilledGenerationOfAReshardedCollectionIsKept() {
        var target = new CollectionId(2);
        var receiving =
                new CheckpointCatalog.Shard(
                        NAME, new CollectionAccess(CollectionAccess.Mode.RECEIVING, 2));
        var beforeSwitch =
                new CheckpointCatalog(
                        Map.of(
                                OLD,
                                new CheckpointCatalog.Shard(NAME, CollectionAccess.INITIAL),
                                target,
                                receiving),
                        3,
                        _ -> true);
        LateDrops late =
                LateDrops.of(
                        dropped.withDrops(
                                dropped.drops().with(Set.of(target), dropped.formatLevel())),
                        Map.of(
                                new ShardGroupId("sg0"),
                                stores(target),
                                new ShardGroupId("sg1"),
                                beforeSwitch),
                        id -> Optional.of(definition.in(new Generation(id, definition.table()))));
        assertThat(late.image().drops().ids()).isEmpty();
        assertThat(late.notices()).hasSize(1);
    }

    @Test
    void aLoadIsKeptOnlyIfACheckpointShowsItsSwitch() {
        assertThat(decideLoad(CollectionAccess.LOADED))
                .isEqualTo(new LateDrops(dropped, List.of()));
        LateDrops late = decideLoad(new CollectionAccess(CollectionAccess.Mode.OPEN, 9));
        assertThat(late.image().isDropped(OLD)).isFalse();
        assertThat(late.image().collections()).isEmpty();
        assertThat(late.notices()).singleElement().asString().contains("db/rows");
    }

    private LateDrops decideLoad(CollectionAccess access) {
        var hidden =
                new CollectionImage(
                        OLD,
                        new CollectionName("db", "rows", 7),
                        4,
                        ElementType.FLOAT32,
                        null,
                        null,
                        CollectionImage.NO_PARAMETERS,
                        definition.table(),
                        0);
        var checkpoint =
                new CheckpointCatalog(
                        Map.of(OLD, new CheckpointCatalog.Shard(NAME, access)), 2, OLD::equals);
        return LateDrops.of(
                dropped, Map.of(new ShardGroupId("sg0"), checkpoint), _ -> Optional.of(hidden));
    }

    private LateDrops decide(
            ClusterImage image, CheckpointCatalog first, CheckpointCatalog second) {
        return LateDrops.of(
                image,
                Map.of(new ShardGroupId("sg0"), first, new ShardGroupId("sg1"), second),
                _ -> Optional.of(definition));
    }

    private static CheckpointCatalog stores(CollectionId id) {
        return new CheckpointCatalog(
                Map.of(id, new CheckpointCatalog.Shard(NAME, CollectionAccess.INITIAL)),
                id.value() + 1,
                id::equals);
    }
}
