package io.lynse.coordinator.reshard;

import io.lynse.coordinator.collection.GroupRequests;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.reshard.CapacityPolicy.Estimate;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.metadata.ReshardingRules;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Starts, cancels and finishes reshardings for an operator. Each command can be repeated after a
 * lost response. {@link ReshardingLoop} does the work. Thread-safe.
 */
public final class ReshardingService {
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final int OBSTACLES_NAMED_MAX = 5;

    /** What a request for a number of shards does. */
    public enum Mode {
        DRY_RUN,
        CHECKED,
        /** Starts without the estimate. */
        FORCED
    }

    /**
     * The outcome of a request for a number of shards.
     *
     * @param switched whether the target already serves the collection's requests
     * @param estimates empty if the request was forced or repeated
     */
    public record Plan(
            CollectionName name,
            BucketTable source,
            BucketTable target,
            boolean started,
            boolean switched,
            List<Estimate> estimates) {

        public List<String> obstacles() {
            return CapacityPolicy.obstacles(estimates);
        }
    }

    /**
     * The outcome of a cancel or a finish.
     *
     * @param running whether the collection had a resharding
     */
    public record Ending(CollectionImage collection, boolean running) {}

    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final LeaderCommands commands;
    private final FormatGate gate;
    private final ClusterHealth health;
    private final CapacitySurvey survey;
    private final UnknownShardMonitor unknownShards;
    private final Consumer<CollectionId> endGracePeriod;

    /** Orders the starts, so that each estimate counts the earlier ones. */
    private final ReentrantLock starts = new ReentrantLock(true);

    public ReshardingService(
            MetadataAuthority authority,
            Leadership leadership,
            FormatGate gate,
            ClusterHealth health,
            CapacitySurvey survey,
            UnknownShardMonitor unknownShards,
            Consumer<CollectionId> endGracePeriod) {
        this.authority = authority;
        this.leadership = leadership;
        this.commands = new LeaderCommands(authority, leadership);
        this.gate = gate;
        this.health = health;
        this.survey = survey;
        this.unknownShards = unknownShards;
        this.endGracePeriod = endGracePeriod;
    }

    /**
     * Starts to move a collection to a number of shards. Changes nothing if the collection has that
     * number, or is being moved to it.
     *
     * @throws LynseException Conflict if the estimate does not fit, or if another resharding of the
     *     collection runs; Unavailable if a group is down or a node is outdated
     */
    public Plan start(CollectionName name, int shards, Mode mode, Deadline deadline) {
        lockStarts(deadline);
        try {
            ClusterImage image = confirmedImage(deadline);
            CollectionImage collection = find(image, name);
            return repeated(collection, shards)
                    .orElseGet(() -> startNew(image, collection, shards, mode, deadline));
        } finally {
            starts.unlock();
        }
    }

    private static Optional<Plan> repeated(CollectionImage collection, int shards) {
        Resharding running = collection.resharding();
        CollectionName name = collection.name();
        BucketTable table = collection.table();
        Plan plan =
                running == null || running.phase() == Phase.CANCELLING
                        ? new Plan(name, table, table, false, true, List.of())
                        : new Plan(
                                name,
                                running.source().table(),
                                running.target().table(),
                                false,
                                running.isSwitched(),
                                List.of());
        return plan.target().groups().size() == shards ? Optional.of(plan) : Optional.empty();
    }

    private Plan startNew(
            ClusterImage image,
            CollectionImage collection,
            int shards,
            Mode mode,
            Deadline deadline) {
        ClusterImage grown = GroupRequests.project(image, shards);
        requireStartable(grown, collection, shards);
        unknownShards.requireRemovable(collection, deadline);
        CollectionName name = collection.name();
        var target =
                BucketTable.striped(
                        ReshardingRules.targetGroups(grown, collection, shards),
                        image.bucketCount());
        survey.requireGroups(collection, target, deadline);
        List<Estimate> estimates =
                mode == Mode.FORCED
                        ? List.of()
                        : survey.estimate(grown, collection, target, deadline);
        if (mode == Mode.DRY_RUN)
            return new Plan(name, collection.table(), target, false, false, estimates);
        requireFit(name, estimates);
        new GroupRequests(authority, commands).await(shards, deadline);
        // The level prevents a downgrade, so it is raised after all other checks.
        Deadline within = deadline.atMost(METADATA_TIMEOUT);
        gate.requireEverywhere(FormatLevel.RESHARDING, within);
        Resharding started =
                commands.propose(new Command.StartResharding(collection.id(), shards), within)
                        .image()
                        .collectionByOrigin(collection.origin())
                        .map(CollectionImage::resharding)
                        .orElseThrow(() -> conflict(name, "it was dropped or changed meanwhile"));
        return new Plan(name, collection.table(), started.target().table(), true, false, estimates);
    }

    private void requireStartable(ClusterImage image, CollectionImage collection, int shards) {
        Resharding running = collection.resharding();
        if (running != null && running.phase() == Phase.CANCELLING) {
            throw unavailable(
                    "the last resharding of collection %s is still being cancelled; retry"
                            .formatted(collection.name()));
        }
        Optional<LynseError> error = ReshardingRules.startError(image, collection, shards);
        if (error.isPresent()) throw new LynseException(error.get());
        requireUpgradedMembers(image);
        // Outdated metadata could give the new generation an id that is in use.
        Optional<String> outdated = health.outdatedMetadataReason(authority.image());
        if (outdated.isPresent()) throw conflict(collection.name(), outdated.get());
    }

    /** Unlike the gate, this check records nothing. An older member cannot report its storage. */
    private void requireUpgradedMembers(ClusterImage image) {
        FormatLevel level = FormatLevel.RESHARDING;
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                if (health.formatLevel(member.uri()).orElse(level.number()) < level.number())
                    throw FormatGate.outdated(level, group.id(), member.uri());
            }
        }
    }

    private static void requireFit(CollectionName name, List<Estimate> estimates) {
        List<String> obstacles = CapacityPolicy.obstacles(estimates);
        if (obstacles.isEmpty()) return;
        int named = Math.min(obstacles.size(), OBSTACLES_NAMED_MAX);
        throw conflict(
                name,
                String.join("; ", obstacles.subList(0, named))
                        + (named < obstacles.size() ? "; a dry run lists the other nodes" : "")
                        + ". The old and the new shards exist side by side. Make room, or override"
                        + " this estimate with force");
    }

    /**
     * Cancels a resharding. The leader then drops the target in the background.
     *
     * @throws LynseException Conflict after the switch
     */
    public Ending cancel(CollectionName name, Deadline deadline) {
        Deadline within = deadline.atMost(METADATA_TIMEOUT);
        CollectionImage collection = find(confirmedImage(within), name);
        while (true) {
            Resharding running = collection.resharding();
            if (running == null || running.phase() == Phase.CANCELLING)
                return new Ending(collection, running != null);
            if (running.isSwitched()) {
                throw new LynseException(
                        new LynseError.Conflict(
                                "the resharding of collection %s cannot be cancelled, because it has switched to the new shards; to go back, finish it and reshard again"
                                        .formatted(collection.name())));
            }
            try {
                LeaderCommands.Result _ =
                        commands.propose(
                                new Command.AdvanceResharding(
                                        collection.origin(), running.version(), Phase.CANCELLING),
                                within);
                return new Ending(collection, true);
            } catch (LynseException rejected) {
                if (!(rejected.error() instanceof LynseError.Conflict)) throw rejected;
                // A run has taken a new version, or has switched.
                collection = find(confirmedImage(within), name);
                if (running.equals(collection.resharding())) throw rejected;
            }
        }
    }

    /**
     * Skips the grace period of a resharding. Only this leader remembers the request.
     *
     * @throws LynseException Conflict before the switch
     */
    public Ending finish(CollectionName name, Deadline deadline) {
        CollectionImage collection = find(confirmedImage(deadline), name);
        Resharding running = collection.resharding();
        if (running == null) return new Ending(collection, false);
        if (!running.isSwitched()) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "the resharding of collection %s cannot be finished, because it has not switched to the new shards"
                                    .formatted(collection.name())));
        }
        if (leadership.heldLease().isEmpty()) throw new LynseException(leadership.noLeaderError());
        endGracePeriod.accept(collection.origin());
        return new Ending(collection, true);
    }

    /** Returns an image that includes every acknowledged command. */
    public ClusterImage confirmedImage(Deadline deadline) {
        return authority.confirmedImage(deadline.atMost(METADATA_TIMEOUT));
    }

    /** Returns the collection with this name or alias from a confirmed image. */
    public CollectionImage find(CollectionName name, Deadline deadline) {
        return find(confirmedImage(deadline), name);
    }

    private static CollectionImage find(ClusterImage image, CollectionName name) {
        if (!image.databases().contains(name.database()))
            throw new LynseException(new LynseError.NotFound("database", name.database()));
        return Optional.ofNullable(image.collection(name))
                .or(() -> image.collectionByAlias(name))
                .orElseThrow(() ->
                        new LynseException(
                                new LynseError.NotFound("collection", name.collection())));
    }

    private void lockStarts(Deadline deadline) {
        try {
            if (starts.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) return;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        throw unavailable("the checks of another resharding are still running; retry");
    }

    private static LynseException conflict(CollectionName name, String reason) {
        return new LynseException(
                new LynseError.Conflict("cannot reshard collection " + name + ": " + reason));
    }

    private static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
    }
}
