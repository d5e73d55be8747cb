package io.lynse.coordinator.failover;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Names the collections that can lose old rows if a shard group returns to an earlier state.
 *
 * <p>A resharding copies rows of any age into the group. A state from before its switch lacks some
 * of them, so the loss is not limited to the writes that clients sent after that state.
 */
public final class ReshardingLoss {
    private static final int NAMES_MAX = 10;

    private ReshardingLoss() {}

    /**
     * Describes the possible loss of a forced promotion. The metadata has no log position of a
     * switch, so every resharded collection counts.
     */
    public static Optional<String> ofPromotion(ClusterImage image, ShardGroupId group) {
        return names(image, group, collection -> !collection.id().equals(collection.origin()))
                .map(
                        names ->
                                "If the member's data predates the resharding of "
                                        + names
                                        + ", rows that were written at any earlier time can be"
                                        + " lost too");
    }

    /**
     * Describes the possible loss of a restore from the group's newest checkpoint. A resharding
     * leaves the phase {@code SWITCHED} only when its groups have uploaded a later checkpoint.
     */
    public static Optional<String> ofRestore(ClusterImage image, ShardGroupId group) {
        return names(image, group, ReshardingLoss::awaitsUpload)
                .map(
                        names ->
                                "The checkpoint may predate the resharding of "
                                        + names
                                        + ", so rows that were written at any earlier time can be"
                                        + " lost. A restore of the whole cluster keeps those rows");
    }

    private static boolean awaitsUpload(CollectionImage collection) {
        Resharding resharding = collection.resharding();
        return resharding != null && resharding.phase() == Resharding.Phase.SWITCHED;
    }

    private static Optional<String> names(
            ClusterImage image, ShardGroupId group, Predicate<CollectionImage> affected) {
        List<String> names =
                image.collections().values().stream()
                        .filter(affected)
                        .filter(collection -> collection.table().groups().contains(group))
                        .map(collection -> collection.name().toString())
                        .toList();
        if (names.isEmpty()) return Optional.empty();
        int listed = Math.min(names.size(), NAMES_MAX);
        String rest = listed < names.size() ? " and " + (names.size() - listed) + " more" : "";
        return Optional.of(String.join(", ", names.subList(0, listed)) + rest);
    }
}
