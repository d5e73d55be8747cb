package io.lynse.coordinator.failover;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Names the collections that can lose old rows if a shard group returns to an earlier state.
 *
 * <p>A resharding copies rows of any age into the group. A state from before its switch lacks some
 * of them, so the loss is not limited to the writes that clients sent after that state.
 */
public final class ReshardingLoss {
    private static final int NAMES_MAX = 10;
    private static final String CONSEQUENCE =
            ", the group's shard rejects requests until it is repaired. Unless the old shards of a"
                    + " resharding still exist, rows of any age can be lost";

    private ReshardingLoss() {}

    /**
     * Describes the possible loss of a forced promotion. The metadata has no log position of a
     * switch, so every resharded collection counts.
     */
    public static Optional<String> ofPromotion(ClusterImage image, ShardGroupId group) {
        return names(image, group, collection -> !collection.id().equals(collection.origin()))
                .map(names ->
                        "If the member's data predates the resharding or replacement of "
                                + names
                                + CONSEQUENCE);
    }

    /**
     * Describes the possible loss of a restore from the group's newest checkpoint. A resharding
     * leaves the phase {@code SWITCHED} only when its groups have uploaded a later checkpoint.
     */
    public static Optional<String> ofRestore(ClusterImage image, ShardGroupId group) {
        return names(image, group, ReshardingLoss::awaitsUpload)
                .map(names ->
                        "If the checkpoint predates the resharding or replacement of "
                                + names
                                + CONSEQUENCE);
    }

    /** Describes the possible loss if the metadata, like the group, may predate a switch. */
    public static Optional<String> ofMetadataRecovery(ClusterImage image, ShardGroupId group) {
        return list(image.collections().values().stream()
                        .filter(each ->
                                each.resharding() != null && !each.requireResharding().isSwitched())
                        .filter(each ->
                                each.generations().stream()
                                        .anyMatch(generation ->
                                                generation.table().groups().contains(group))))
                .map(names ->
                        "If the resharding or replacement of "
                                + names
                                + " has switched, the writes since the switch can be lost"
                                + " in every group");
    }

    /** Names the collections that lose the writes which the group loses. */
    public static Optional<String> affectedCollections(ClusterImage image, ShardGroupId group) {
        return names(image, group, _ -> true).map(names -> "The group has shards of " + names);
    }

    private static boolean awaitsUpload(CollectionImage collection) {
        Resharding resharding = collection.resharding();
        return resharding != null && resharding.phase() == Resharding.Phase.SWITCHED;
    }

    private static Optional<String> names(
            ClusterImage image, ShardGroupId group, Predicate<CollectionImage> affected) {
        return list(
                image.collections().values().stream()
                        .filter(affected)
                        .filter(collection -> collection.table().groups().contains(group)));
    }

    private static Optional<String> list(Stream<CollectionImage> collections) {
        List<String> names = collections.map(collection -> collection.name().toString()).toList();
        if (names.isEmpty()) return Optional.empty();
        int listed = Math.min(names.size(), NAMES_MAX);
        String rest = listed < names.size() ? " and " + (names.size() - listed) + " more" : "";
        return Optional.of(String.join(", ", names.subList(0, listed)) + rest);
    }
}
