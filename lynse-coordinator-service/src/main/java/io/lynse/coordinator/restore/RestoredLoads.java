package io.lynse.coordinator.restore;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.coordinator.restore.RestoreDecision.Cause;
import io.lynse.coordinator.restore.RestoreDecision.Loss;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.LoadRules;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Repeats the switches of loads that a stored image lacks. The image can have several loads of one
 * collection, which ran at the same time or were abandoned. At most one of them has switched.
 */
final class RestoredLoads {
    /** How far the checkpoints show a load to have come, in ascending order. */
    private enum Progress {
        INCOMPLETE,
        SEALED,
        SWITCHED
    }

    private RestoredLoads() {}

    /** Applies the lost switches to {@code image}, which derives from {@code stored}. */
    static RestoreDecision complete(
            ClusterImage stored,
            ClusterImage image,
            Function<ShardGroupId, CheckpointCatalog> catalogs) {
        var switched = new CollectionAccess(Mode.OPEN, CollectionAccess.LOADED.version() + 1);
        var loads = new LinkedHashMap<CollectionName, TreeMap<Progress, List<CollectionImage>>>();
        for (CollectionImage load : stored.catalog().hidden()) {
            if (LoadRules.lostSwitch(stored, load, switched).isEmpty()) continue;
            loads.computeIfAbsent(load.name().visible(), _ -> new TreeMap<>())
                    .computeIfAbsent(progress(load, catalogs), _ -> new ArrayList<>())
                    .add(load);
        }
        ClusterImage result = image;
        var losses = new ArrayList<Loss>();
        for (var entry : loads.entrySet()) {
            CollectionName name = entry.getKey();
            Map.Entry<Progress, List<CollectionImage>> furthest = entry.getValue().lastEntry();
            if (furthest.getKey() != Progress.SWITCHED
                    && !wasReplaced(stored.collection(name), catalogs)) continue;
            CollectionImage chosen = furthest.getValue().getFirst();
            result = LoadRules.withLostSwitch(result, chosen, switched);
            // Each of these loads is complete, but another one may have been acknowledged.
            if (furthest.getKey() != Progress.INCOMPLETE && furthest.getValue().size() > 1) {
                for (ShardGroupId group : chosen.table().groups())
                    losses.add(new Loss(name, group, Cause.NEWER_THAN_IMAGE));
            }
        }
        return new RestoreDecision(result, losses);
    }

    private static Progress progress(
            CollectionImage load, Function<ShardGroupId, CheckpointCatalog> catalogs) {
        List<CollectionAccess> shards =
                load.table().groups().stream()
                        .map(group -> catalogs.apply(group).accessOf(load.id()))
                        .toList();
        if (shards.stream().anyMatch(each -> each.version() > CollectionAccess.LOADED.version()))
            return Progress.SWITCHED;
        return shards.stream().allMatch(CollectionAccess.LOADED::equals)
                ? Progress.SEALED
                : Progress.INCOMPLETE;
    }

    /**
     * Returns whether a checkpoint shows that a load has interrupted a resharding of the
     * collection. A resharding never retires its target, and drops its source only after the image
     * is stored.
     */
    private static boolean wasReplaced(
            @Nullable CollectionImage old, Function<ShardGroupId, CheckpointCatalog> catalogs) {
        if (old == null) return false;
        if (old.table().groups().stream().map(catalogs).anyMatch(each -> each.hasDropped(old.id())))
            return true;
        Resharding running = old.resharding();
        return running != null
                && !running.isSwitched()
                && running.target().table().groups().stream()
                        .map(group -> catalogs.apply(group).accessOf(running.target().id()))
                        .anyMatch(access ->
                                IncompleteShards.isFilled(access) && access.mode() == Mode.RETIRED);
    }
}
