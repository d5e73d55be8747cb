package io.lynse.coordinator.collection;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthReport;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.GroupLayout;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.task.PeriodicTask;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Reports {@linkplain UnknownShards unknown shards} on every coordinator, and deletes one at an
 * operator's request. A group returns with other data only in a new epoch, so a group without such
 * shards is checked once per epoch and format level. Thread-safe.
 */
public final class UnknownShardMonitor implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration IDLE_WAIT = Duration.ofSeconds(10);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration PAUSE_PER_SHARD = Duration.ofMillis(5);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);
    private static final int LISTED_PER_GROUP_MAX = 20;

    private record GroupState(Epoch epoch, int formatLevel) {}

    /** Delays the next listing of a group, unless its state changes. */
    private record Pause(GroupState state, Deadline end) {}

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final ClusterHealth health;
    private final GroupCalls groups;
    private final FailureReports failureReports;
    private final PeriodicTask task =
            new PeriodicTask("lynse-unknown-shards", INTERVAL, this::poll);
    private final Map<ShardGroupId, GroupState> verified = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, Pause> pauses = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, List<CollectionInfo>> unknown = new ConcurrentHashMap<>();

    public UnknownShardMonitor(
            MetadataAuthority authority,
            LeaderCommands commands,
            ClusterHealth health,
            GroupCalls groups,
            FailureReports failureReports) {
        this.authority = authority;
        this.commands = commands;
        this.health = health;
        this.groups = groups;
        this.failureReports = failureReports;
    }

    public void start() {
        task.startNow();
    }

    @Override
    public void close() {
        task.close();
    }

    private void poll() {
        ClusterImage image = authority.image();
        List<ShardGroupId> pending =
                image.groups().keySet().stream()
                        .filter(group -> !state(image, group).equals(verified.get(group)))
                        .toList();
        List<ShardGroupId> available =
                pending.stream()
                        .filter(group -> !isPaused(image, group))
                        .filter(group ->
                                health.group(group).filter(GroupStatus::hasPrimary).isPresent())
                        .toList();
        // A group that fails stays pending.
        var _ = groups.inParallel(available, group -> check(group, Deadline.after(CALL_TIMEOUT)));
        if (pending.isEmpty()) authority.awaitLayoutChange(image, Deadline.after(IDLE_WAIT));
    }

    private boolean isPaused(ClusterImage image, ShardGroupId group) {
        Pause pause = pauses.get(group);
        return pause != null && pause.state().equals(state(image, group)) && !pause.end().passed();
    }

    /** Returns the pause after a listing, whose cost grows with the group's number of shards. */
    static Duration pauseAfter(int shards) {
        return Collections.min(List.of(PAUSE_PER_SHARD.multipliedBy(shards), PAUSE_MAX));
    }

    private static GroupState state(ClusterImage image, ShardGroupId group) {
        return new GroupState(image.group(group).epoch(), image.formatLevel());
    }

    /** Lists a group's catalog, and returns its unknown shards. */
    List<CollectionInfo> check(ShardGroupId group, Deadline deadline) {
        GroupState state = state(authority.image(), group);
        GroupCatalog catalog =
                groups.onPrimary(group, CALL_TIMEOUT, deadline, ShardClient::listCollections);
        List<CollectionInfo> found = UnknownShards.in(authority.image(), group, catalog);
        // The local image may lack a new collection.
        if (!found.isEmpty())
            found = UnknownShards.in(authority.confirmedImage(deadline), group, catalog);
        unknown.put(group, found);
        pauses.put(
                group, new Pause(state, Deadline.after(pauseAfter(catalog.collections().size()))));
        // The old shards of an incomplete shard can become unknown after its repair.
        if (found.isEmpty() && IncompleteShards.in(authority.image(), group, catalog).isEmpty())
            verified.put(group, state);
        else verified.remove(group);
        return found;
    }

    /**
     * Checks that a new collection takes neither the name nor the id of an unknown shard.
     *
     * @param shards the requested number of shards, or 0 for the default
     * @throws LynseException Conflict if it may. Before the finalization, Unavailable if one of the
     *     collection's groups has never responded.
     */
    void requireCreatable(CollectionName name, int shards, Deadline deadline) {
        ClusterImage image = authority.image();
        // Consecutive ids can repeat those of any shard that this coordinator has not seen.
        boolean consecutiveIds = image.formatLevel() < FormatLevel.DATA_SAFETY.number();
        if (consecutiveIds) {
            List<ShardGroupId> unseen =
                    GroupLayout.groupsForNewCollection(image, shards).stream()
                            .filter(group -> !unknown.containsKey(group))
                            .toList();
            var _ = groups.allOrThrow(unseen, group -> check(group, deadline));
        }
        requireNone(
                shard -> consecutiveIds || shard.name().equals(name.visible()),
                "create collection " + name.visible(),
                deadline);
    }

    private void requireNone(Predicate<CollectionInfo> blocks, String action, Deadline deadline) {
        for (ShardGroupId group : authority.image().groups().keySet()) {
            if (unknown.getOrDefault(group, List.of()).stream().noneMatch(blocks)) continue;
            // An operator may just have discarded the shard.
            Optional<CollectionInfo> shard =
                    check(group, deadline).stream().filter(blocks).findFirst();
            if (shard.isPresent())
                throw conflict(
                        "cannot %s: shard group %s has a shard with the id %s that is unknown to the cluster metadata. Run lynse status, and resolve the problem shard_unknown"
                                .formatted(action, group, shard.get().id()));
        }
    }

    /**
     * Deletes an unknown shard, and returns the name of its collection.
     *
     * @throws LynseException NotFound unless the shard exists and is unknown; Conflict if the loss
     *     is not accepted, or the upgrade is not finalized
     */
    public CollectionName discard(
            ShardGroupId group, CollectionId id, boolean lossAccepted, Deadline deadline) {
        if (!authority.image().groups().containsKey(group))
            throw new LynseException(new LynseError.NotFound("shard group", group.value()));
        CollectionInfo shard =
                check(group, deadline).stream()
                        .filter(each -> each.id().equals(id))
                        .findFirst()
                        .orElseThrow(() ->
                                new LynseException(
                                        new LynseError.NotFound(
                                                "unknown shard", group + "/" + id)));
        if (!authority.image().recordsDrops())
            throw conflict(
                    "discarding a shard needs drop records; run lynse cluster finalize-upgrade"
                            + " first");
        if (!lossAccepted)
            throw conflict(
                    "discarding shard %s deletes the rows of collection %s in shard group %s permanently. Set accept_data_loss (--accept-data-loss)"
                            .formatted(id, shard.name(), group));
        // The group never accepts this id again, and the lost history may have used the next ones.
        LeaseEpoch lease =
                commands.propose(LeaderCommands.randomSkip(id.value() + 1), deadline).lease();
        new SchemaCalls(groups, failureReports)
                .applyToAll(List.of(group), OutgoingEntry.drop(id), lease, deadline);
        pauses.remove(group);
        // The shard may have blocked repairs.
        failureReports.reportCatalog(group);
        return shard.name();
    }

    /**
     * Checks that no reported unknown shard has the id of one of a collection's generations. The
     * removal of that generation would also mark the shard as dropped.
     *
     * @throws LynseException Conflict if such a shard exists
     */
    public void requireRemovable(CollectionImage collection, Deadline deadline) {
        requireNone(
                shard ->
                        collection.generations().stream()
                                .anyMatch(generation -> generation.id().equals(shard.id())),
                "drop, replace or reshard collection " + collection.name().visible(),
                deadline);
    }

    /**
     * Checks that the groups have applied the drops before a finalization. These drops have no
     * records, so their shards would become unknown. A group with an unknown shard passes, because
     * it receives no repairs until the finalization.
     *
     * @throws LynseException Unavailable if a drop is pending, or a group does not respond
     */
    public void requireDropsApplied(Deadline deadline) {
        if (authority.image().recordsDrops()) return;
        for (ShardGroupId group : authority.image().groups().keySet()) {
            GroupCatalog catalog =
                    groups.onPrimary(group, CALL_TIMEOUT, deadline, ShardClient::listCollections);
            if (CatalogDiff.between(authority.confirmedImage(deadline), group, catalog)
                            instanceof CatalogDiff.Comparison.Differs(var repairs)
                    && repairs.stream().anyMatch(CatalogRepair.Drop.class::isInstance)) {
                failureReports.reportCatalog(group);
                throw new LynseException(
                        new LynseError.Unavailable(
                                "cannot finalize the upgrade; shard group %s has not applied the drop of a collection yet. Retry shortly"
                                        .formatted(group),
                                INTERVAL));
            }
        }
    }

    public boolean hasUnknownShards() {
        return unknown.values().stream().anyMatch(shards -> !shards.isEmpty());
    }

    /** Returns the report with the problems of the unknown shards. */
    public HealthReport addProblems(HealthReport report) {
        var problems = new ArrayList<>(report.problems());
        for (ShardGroupId group : authority.image().groups().keySet()) {
            problems.addAll(problems(group, unknown.getOrDefault(group, List.of())));
        }
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }

    /** Returns one problem for each of the first shards, and one that counts the rest. */
    static List<HealthProblem> problems(ShardGroupId group, List<CollectionInfo> shards) {
        var problems = new ArrayList<HealthProblem>();
        shards.stream()
                .limit(LISTED_PER_GROUP_MAX)
                .forEach(shard -> problems.add(problem(group, shard)));
        if (shards.size() > LISTED_PER_GROUP_MAX)
            problems.add(
                    HealthProblem.of(
                            HealthCode.SHARD_UNKNOWN,
                            HealthProblem.Level.WARNING,
                            group.value(),
                            List.of(group.value()),
                            "Shard group %s keeps %s unknown shards, of which only the first %s are listed"
                                    .formatted(group, shards.size(), LISTED_PER_GROUP_MAX),
                            "Resolve the listed shards to see the next ones"));
        return problems;
    }

    private static HealthProblem problem(ShardGroupId group, CollectionInfo shard) {
        return HealthProblem.of(
                        HealthCode.SHARD_UNKNOWN,
                        HealthProblem.Level.WARNING,
                        group + "/" + shard.id(),
                        List.of(group.value()),
                        "Shard group %s keeps shard %s of %s, which the cluster metadata neither lists nor has dropped"
                                .formatted(group, shard.id(), shard.name()),
                        "If the metadata was rolled back, restore or recover the newer metadata")
                .withLastResort(
                        "Otherwise, discard the shard. Without --accept-data-loss, the"
                                + " command changes nothing",
                        "lynse cluster discard-shard " + group + " " + shard.id());
    }

    private static LynseException conflict(String reason) {
        return new LynseException(new LynseError.Conflict(reason));
    }
}
