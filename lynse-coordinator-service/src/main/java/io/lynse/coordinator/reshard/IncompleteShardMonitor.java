package io.lynse.coordinator.reshard;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthReport;
import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.task.PeriodicTask;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds {@linkplain IncompleteShards incomplete shards} on every coordinator, and repairs them on
 * the leader. A group returns to an earlier state only in a new epoch, so a complete group is
 * checked once per epoch and switch. Thread-safe.
 */
public final class IncompleteShardMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(IncompleteShardMonitor.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration IDLE_WAIT = Duration.ofSeconds(10);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** A group's epoch and its switched generations. */
    private record GroupState(Epoch epoch, List<CollectionId> generations) {}

    /** An operator's acceptance of the loss in these groups. Only this leader stores it. */
    private record Consent(List<String> groups, boolean discardOldShards) {}

    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final ClusterHealth health;
    private final GroupCalls groups;
    private final PeriodicTask task = new PeriodicTask("lynse-shard-repair", INTERVAL, this::poll);
    private final Map<ShardGroupId, GroupState> verified = new ConcurrentHashMap<>();
    private final Map<ShardGroupId, List<CollectionId>> incomplete = new ConcurrentHashMap<>();
    private final Map<CollectionId, Consent> consents = new ConcurrentHashMap<>();
    private final Map<CollectionId, String> errors = new ConcurrentHashMap<>();

    public IncompleteShardMonitor(
            MetadataAuthority authority,
            Leadership leadership,
            ClusterHealth health,
            GroupCalls groups) {
        this.authority = authority;
        this.leadership = leadership;
        this.health = health;
        this.groups = groups;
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
        // A group that fails stays pending.
        var _ = groups.inParallel(pending, group -> check(image, group));
        var repairs = new HashMap<String, Runnable>();
        if (leadership.heldLease().isPresent()) {
            incomplete.values().stream()
                    .flatMap(List::stream)
                    .forEach(id -> repairs.put(id.toString(), () -> repair(id)));
        } else {
            consents.clear();
        }
        consents.keySet().removeIf(id -> authority.image().collection(id).isEmpty());
        errors.keySet().removeIf(id -> !repairs.containsKey(id.toString()));
        task.startSubtasks(repairs);
        if (pending.isEmpty()) authority.awaitNewer(image, Deadline.after(IDLE_WAIT));
    }

    private static GroupState state(ClusterImage image, ShardGroupId group) {
        return new GroupState(
                image.group(group).epoch(),
                image.catalog().switched().stream()
                        .filter(collection -> collection.table().groups().contains(group))
                        .map(CollectionImage::id)
                        .toList());
    }

    /** Returns whether the group could be checked. */
    private boolean check(ClusterImage image, ShardGroupId group) {
        GroupState state = state(image, group);
        List<CollectionImage> found = List.of();
        if (!state.generations().isEmpty()) {
            if (health.group(group).filter(GroupStatus::hasPrimary).isEmpty()) return false;
            found = IncompleteShards.in(image, group, catalog(group));
        }
        incomplete.put(group, found.stream().map(CollectionImage::id).toList());
        if (found.isEmpty()) verified.put(group, state);
        return true;
    }

    private GroupCatalog catalog(ShardGroupId group) {
        return groups.onPrimary(
                group, CALL_TIMEOUT, Deadline.after(CALL_TIMEOUT), ShardClient::listCollections);
    }

    private ShardRepairPlan plan(CollectionImage collection) {
        var catalogs = new LinkedHashMap<ShardGroupId, GroupCatalog>();
        for (Generation generation : collection.generations()) {
            for (ShardGroupId group : generation.table().groups())
                catalogs.computeIfAbsent(group, this::catalog);
        }
        return ShardRepairPlan.of(collection, catalogs);
    }

    private void repair(CollectionId id) {
        ClusterImage image = authority.image();
        CollectionImage collection = image.collection(id).orElse(null);
        if (collection == null) return;
        try {
            ShardRepairPlan plan = plan(collection);
            if (plan.shards().isEmpty()) {
                consents.remove(id);
                return;
            }
            if (!plan.lossless()) {
                Consent consent = consents.get(id);
                if (consent == null || !consent.groups().containsAll(plan.groups())) {
                    errors.remove(id);
                    return;
                }
                if (consent.discardOldShards()) plan = plan.withoutSources();
            }
            new ShardRepair(
                            new GroupGenerations(groups),
                            collection,
                            plan,
                            () -> isUnchanged(image, collection))
                    .run();
            consents.remove(id);
            log.atInfo()
                    .addKeyValue("collection", collection.name())
                    .addKeyValue("groups", plan.groups())
                    .addKeyValue("lossless", plan.lossless())
                    .log("incomplete shards repaired");
        } catch (LynseException failed) {
            String reason = failed.error().message();
            if (reason.equals(errors.put(id, reason))) return;
            log.atWarn()
                    .addKeyValue("collection", collection.name())
                    .addKeyValue("reason", reason)
                    .log("repair of incomplete shards failed; will retry");
        }
    }

    /** In a new epoch, a group may have lost the rows that the repair has already copied. */
    private boolean isUnchanged(ClusterImage before, CollectionImage collection) {
        ClusterImage now = authority.image();
        return !task.isClosed()
                && leadership.heldLease().isPresent()
                && now.collection(collection.id()).isPresent()
                && collection.generations().stream()
                        .flatMap(generation -> generation.table().groups().stream())
                        .allMatch(group ->
                                now.group(group).epoch().equals(before.group(group).epoch()));
    }

    /**
     * Allows the repair of a collection's incomplete shards, which runs in the background.
     *
     * @param discardOldShards whether a repair that is not lossless ignores the remaining old
     *     shards
     * @throws LynseException Conflict if rows may be lost, and the loss is not accepted
     */
    public ShardRepairPlan requestRepair(
            CollectionImage collection, boolean lossAccepted, boolean discardOldShards) {
        if (leadership.heldLease().isEmpty()) throw new LynseException(leadership.noLeaderError());
        ShardRepairPlan plan = plan(collection);
        if (plan.shards().isEmpty() || plan.lossless()) return plan;
        if (discardOldShards) plan = plan.withoutSources();
        if (!lossAccepted) {
            String effect =
                    plan.sources().isEmpty()
                            ? "opens them with the rows that they have"
                            : "fills them from the old shards in "
                                    + plan.sourceGroups()
                                    + ", which have the earlier contents of this name";
            throw new LynseException(
                    new LynseError.Conflict(
                            "collection %s has incomplete shards in %s. A repair %s, so rows of any age may be missing or outdated. Restore a backup, or set accept_data_loss (--accept-data-loss)"
                                    .formatted(collection.name(), plan.groups(), effect)));
        }
        consents.put(collection.id(), new Consent(plan.groups(), discardOldShards));
        return plan;
    }

    /** Returns the report with one problem for each collection that has incomplete shards. */
    public HealthReport addProblems(HealthReport report) {
        var problems = new ArrayList<>(report.problems());
        problems.addAll(problems());
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }

    public boolean hasIncompleteShards() {
        return !problems().isEmpty();
    }

    private List<HealthProblem> problems() {
        var problems = new ArrayList<HealthProblem>();
        for (CollectionImage collection : authority.image().catalog().switched()) {
            List<String> affected =
                    collection.table().groups().stream()
                            .filter(group ->
                                    incomplete
                                            .getOrDefault(group, List.of())
                                            .contains(collection.id()))
                            .map(ShardGroupId::value)
                            .toList();
            if (!affected.isEmpty()) problems.add(problem(collection, affected));
        }
        return problems;
    }

    private HealthProblem problem(CollectionImage collection, List<String> affected) {
        String error = errors.get(collection.id());
        return HealthProblem.of(
                        HealthCode.SHARD_INCOMPLETE,
                        HealthProblem.Level.CRITICAL,
                        collection.name().toString(),
                        affected,
                        "The shards of %s in %s reject requests, because their data is from before the collection was resharded or replaced"
                                        .formatted(collection.name(), String.join(", ", affected))
                                + (error == null ? "" : ". The last repair failed: " + error),
                        "If all old shards of a resharding exist, the leader copies the rows again."
                            + " Otherwise, the command shows what a repair can lose, and changes"
                            + " nothing")
                .withCommand(ReshardCommandLine.of(collection.name(), "--repair"));
    }
}
