package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Decides the commands that move a collection to a new generation. */
public final class ReshardingRules {
    private ReshardingRules() {}

    /** Returns why a collection cannot be resharded now, apart from the format level. */
    public static Optional<LynseError> startError(
            ClusterImage image, CollectionImage collection, int shards) {
        if (shards < 1 || shards > image.shardsMax()) {
            return Optional.of(
                    LynseError.invalid(
                            "shards",
                            "shards must be between 1 and %d, the number of shard groups, got %d"
                                    .formatted(image.shardsMax(), shards)));
        }
        Resharding running = collection.resharding();
        if (running != null) {
            String reason =
                    running.isSwitched()
                            ? "collection %s still keeps the data from before its last resharding;"
                                    + " wait until it is dropped, or run lynse cluster reshard with"
                                    + " --finish"
                            : "collection %s is already being resharded; wait, or run lynse cluster"
                                    + " reshard with --cancel";
            return Optional.of(new LynseError.Conflict(reason.formatted(collection.name())));
        }
        if (shards == collection.table().groups().size()) {
            return Optional.of(
                    LynseError.invalid(
                            "shards",
                            "collection %s already has shards=%d"
                                    .formatted(collection.name(), shards)));
        }
        return Optional.empty();
    }

    /** Returns the groups of the new generation. {@link #startError} must be empty. */
    public static List<ShardGroupId> targetGroups(
            ClusterImage image, CollectionImage collection, int shards) {
        ClusterImage without = image.apply(new MetadataRecord.CollectionDropped(collection.id()));
        return GroupLayout.groupsForNewCollection(without, shards);
    }

    static Decision start(ClusterImage image, CollectionImage collection, int shards) {
        // The level makes an older version refuse the image instead of dropping the target.
        if (image.formatLevel() < FormatLevel.RESHARDING.number()) {
            return conflict("resharding requires that every node is confirmed to support it");
        }
        Optional<LynseError> error = startError(image, collection, shards);
        if (error.isPresent()) return Decision.rejected(error.get());
        var target =
                new Generation(
                        new CollectionId(image.nextCollectionId()),
                        BucketTable.striped(
                                targetGroups(image, collection, shards), image.bucketCount()));
        return changed(
                collection,
                new Resharding(
                        Phase.COPYING, image.metaEpoch() + 1, collection.generation(), target));
    }

    static Decision advance(ClusterImage image, Command.AdvanceResharding command) {
        Phase next = command.next();
        return atVersion(
                image,
                command.origin(),
                command.version(),
                collection -> {
                    Resharding running = collection.requireResharding();
                    boolean allowed =
                            switch (running.phase()) {
                                case COPYING, SEALING -> next != Phase.UPLOADED;
                                case SWITCHED -> next == Phase.UPLOADED;
                                case CANCELLING -> next == Phase.CANCELLING;
                                case UPLOADED -> false;
                            };
                    if (!allowed) return wrongPhase(collection);
                    if (next == Phase.CANCELLING && mayHaveLostSwitch(image, running)) {
                        return conflict(
                                "the resharding of collection %s may have switched before the metadata was recovered or restored; start its shard groups, and retry"
                                        .formatted(collection.name()));
                    }
                    boolean switched = next == Phase.SWITCHED || next == Phase.UPLOADED;
                    return changed(
                            collection,
                            running.in(next, switched ? running.version() : image.metaEpoch() + 1));
                });
    }

    /**
     * Returns whether no run has checked the groups since a recovery. A cancellation could then
     * drop a target that has acknowledged writes.
     */
    private static boolean mayHaveLostSwitch(ClusterImage image, Resharding running) {
        return running.phase() == Phase.SEALING
                && image.metaEpoch() - running.version() >= ClusterImage.RECOVERY_GAP;
    }

    /** Returns the collection after a recovery. The lost changes may have sealed the source. */
    static CollectionImage recovered(CollectionImage collection) {
        Resharding running = collection.resharding();
        return running != null && running.phase() == Phase.COPYING
                ? collection.withResharding(running.in(Phase.SEALING, running.version()))
                : collection;
    }

    static Decision finish(ClusterImage image, Command.FinishResharding command) {
        return atVersion(
                image,
                command.origin(),
                command.version(),
                collection ->
                        switch (collection.requireResharding().phase()) {
                            case CANCELLING, UPLOADED -> changed(collection, null);
                            case COPYING, SEALING, SWITCHED -> wrongPhase(collection);
                        });
    }

    /** Rejects a change of an index or a vector field that the new generation would lack. */
    static Decision unlessCopying(CollectionImage collection, Supplier<Decision> decision) {
        Resharding running = collection.resharding();
        if (running == null || running.isSwitched() || running.phase() == Phase.CANCELLING)
            return decision.get();
        return conflict(
                "the indexes and vector fields of collection %s cannot change while it is resharded; wait, or cancel the resharding"
                        .formatted(collection.name()));
    }

    /**
     * Returns the image without the switches whose targets may be incomplete in the object store.
     * After a restore, the leader repeats such a switch if all restored groups had reached it.
     */
    public static ClusterImage forRestore(ClusterImage image) {
        ClusterImage safe = image;
        for (CollectionImage collection : image.catalog().resharding()) {
            Resharding running = collection.resharding();
            if (running != null && running.phase() == Phase.SWITCHED) {
                safe =
                        new ImageUpdate(safe)
                                .withResharding(
                                        collection.origin(),
                                        running.in(Phase.SEALING, running.version()));
            }
        }
        return safe;
    }

    /** Returns whether the later image has a generation from a switch after the earlier image. */
    public static boolean hasSwitched(ClusterImage earlier, ClusterImage later) {
        return later.catalog().switched().stream()
                .anyMatch(collection ->
                        earlier.collection(collection.id())
                                .filter(same -> !same.name().isHidden())
                                .isEmpty());
    }

    private static Decision atVersion(
            ClusterImage image,
            CollectionId origin,
            long version,
            Function<CollectionImage, Decision> decide) {
        CollectionImage collection = image.collectionByOrigin(origin).orElse(null);
        if (collection == null)
            return Decision.rejected(new LynseError.NotFound("collection", origin.toString()));
        Resharding running = collection.resharding();
        if (running == null || running.version() != version) {
            return conflict("the resharding of collection " + collection.name() + " has changed");
        }
        return decide.apply(collection);
    }

    private static Decision wrongPhase(CollectionImage collection) {
        Resharding running = collection.requireResharding();
        String state =
                switch (running.phase()) {
                    case COPYING, SEALING -> "has not switched to the new shards yet";
                    case CANCELLING -> "is being cancelled";
                    case SWITCHED, UPLOADED -> "has already switched to the new shards";
                };
        return conflict("the resharding of collection " + collection.name() + " " + state);
    }

    private static Decision changed(CollectionImage collection, @Nullable Resharding next) {
        return Decision.accepted(new MetadataRecord.ReshardingChanged(collection.origin(), next));
    }

    private static Decision conflict(String reason) {
        return Decision.rejected(new LynseError.Conflict(reason));
    }
}
