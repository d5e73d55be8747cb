package io.lynse.coordinator.restore;

import io.lynse.backend.status.RestoreSummary;
import io.lynse.backend.status.RestoreSummary.RestoredGroup;
import io.lynse.config.settings.RestoreSettings;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.restore.GroupRestore.RestoreContext;
import io.lynse.coordinator.restore.GroupRestoreStatus.RestorePhase;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.EncodedBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.restore.LossReports;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the restores of shard groups on the leader, and reports them on every coordinator.
 *
 * <p>The groups of a restored cluster {@linkplain ShardGroupImage#awaitsRestore await their
 * restore} in the metadata, and the plan is in the object store. Any leader therefore resumes that
 * restore. A restore that an operator has started ends with its leader's lease. Thread-safe.
 */
public final class RestoreService implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RestoreService.class);
    private static final Duration STEP_INTERVAL = Duration.ofMillis(250);
    private static final Duration ADOPTION_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration PLAN_RETRY_INTERVAL = Duration.ofMinutes(1);

    /**
     * The plan that the cluster was restored from.
     *
     * @param source the backup, as {@code CLUSTER/NAME}
     */
    private record PlanSummary(String source, Map<ShardGroupId, ManifestSummary> manifests) {
        static PlanSummary of(EncodedBackup backup) {
            return new PlanSummary(
                    backup.cluster() + "/" + backup.name(),
                    backup.manifests()
                            .collect(Collectors.toMap(StoredManifest::group, ManifestSummary::of)));
        }

        Optional<ManifestSummary> manifest(ShardGroupId group) {
            return Optional.ofNullable(manifests.get(group));
        }
    }

    private final RestoreContext context;
    private final Leadership leadership;
    private final @Nullable ObjectStore store;
    private final Map<ShardGroupId, GroupRestore> restores = new ConcurrentHashMap<>();
    private final ReentrantLock startLock = new ReentrantLock();
    private final Thread thread = Thread.ofVirtual().name("lynse-restore").unstarted(this::run);
    private volatile boolean restoringCluster;
    private volatile @Nullable PlanSummary plan;
    private volatile String planProblem = "";
    private final boolean lossAccepted;
    private final Set<ShardGroupId> adopted = new HashSet<>();
    private final Map<ShardGroupId, Deadline> adoptionDeadlines = new HashMap<>();
    private volatile List<String> missing = List.of();
    private volatile List<String> dropped = List.of();
    private boolean planKnown;
    private Deadline nextAttempt = Deadline.after(Duration.ZERO);

    public RestoreService(
            MetadataAuthority authority,
            Leadership leadership,
            ShardClients shards,
            ClusterHealth health,
            FormatGate gate,
            PromotionStats promotions,
            ConfiguredStore configured,
            RestoreSettings settings) {
        this.lossAccepted = settings.acceptDataLoss();
        this.context =
                new RestoreContext(
                        authority,
                        new LeaderCommands(authority, leadership),
                        shards,
                        health,
                        gate,
                        promotions);
        this.leadership = leadership;
        this.store = configured.store().orElse(null);
        restoringCluster =
                authority.image().groups().values().stream()
                        .anyMatch(ShardGroupImage::awaitsRestore);
    }

    public void start() {
        if (store != null) context.health().enableRestoreAdvice();
        if (store != null || restoringCluster) thread.start();
    }

    /**
     * Starts to restore a group from its newest checkpoint, unless a restore is running.
     *
     * @throws LynseException NotFound; Conflict if {@link GroupRestorePolicy} forbids the restore,
     *     or if there is no usable checkpoint; Unavailable if the store is unreachable
     */
    public GroupRestoreStatus restoreGroup(
            ShardGroupId id, boolean lossAccepted, Deadline deadline) {
        ClusterImage image = context.authority().confirmedImage(deadline);
        ShardGroupImage group = image.groups().get(id);
        if (group == null)
            throw new LynseException(new LynseError.NotFound("shard group", id.value()));
        startLock.lock();
        try {
            GroupRestore running = restores.get(id);
            if (running != null && !running.status().phase().hasEnded()) return running.status();
            var restore = new GroupRestore(context, group, checkpoint(image, id), lossAccepted);
            restore.step();
            if (restore.status().phase() == RestorePhase.FAILED)
                throw conflict(restore.status().problem());
            restores.put(id, restore);
            return restore.status();
        } finally {
            startLock.unlock();
        }
    }

    private ManifestSummary checkpoint(ClusterImage image, ShardGroupId id) {
        if (store == null)
            throw conflict(
                    "this coordinator has no object store to restore from; set storage.s3_bucket"
                            + " (--storage-s3-bucket)");
        Optional<StoredManifest> found;
        try {
            found = new BucketReader(store).latestManifest(image.clusterId(), id);
        } catch (ObjectStoreException failed) {
            String reason = String.valueOf(failed.getMessage());
            throw new LynseException(
                    failed.failure() == StoreFailure.UNAVAILABLE
                            ? new LynseError.Unavailable(reason, RETRY_INTERVAL)
                            : new LynseError.Conflict(reason),
                    failed);
        }
        if (found.isPresent()) return ManifestSummary.of(found.get());
        throw conflict(
                store.locate(BucketLayout.groupPrefix(image.clusterId(), id))
                        + " has no checkpoint; check the bucket and the prefix. To continue with an"
                        + " empty group, use force-promote");
    }

    /**
     * Returns the last restore of a group that this coordinator has run.
     *
     * @throws LynseException NotFound if there is none
     */
    public GroupRestoreStatus status(ShardGroupId id) {
        GroupRestore restore = restores.get(id);
        if (restore == null)
            throw new LynseException(new LynseError.NotFound("restore of shard group", id.value()));
        return restore.status();
    }

    private void run() {
        while (true) {
            try {
                step();
            } catch (RuntimeException unexpected) {
                if (Thread.currentThread().isInterrupted()) return;
                log.atError().setCause(unexpected).log("unexpected error in a restore");
            }
            try {
                Thread.sleep(STEP_INTERVAL);
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    private void step() {
        ClusterImage image = context.authority().image();
        boolean leads = leadership.heldLease().isPresent();
        if (nextAttempt.passed()) {
            if (!planKnown) readPlan(image);
            if (leads && restoringCluster) startPlannedRestores(image);
            if (leads || !planKnown)
                nextAttempt =
                        Deadline.after(restoringCluster ? RETRY_INTERVAL : PLAN_RETRY_INTERVAL);
        }
        List<GroupRestore> running =
                restores.values().stream()
                        .filter(each -> !each.status().phase().hasEnded())
                        .toList();
        if (!leads) {
            running.forEach(each ->
                    each.fail(
                            "the coordinator has lost its lease; run the command again to"
                                    + " continue"));
        } else if (!running.isEmpty()) {
            FanOut.callAll(
                    running,
                    restore -> {
                        restore.step();
                        return restore.status();
                    });
            if (running.stream().anyMatch(each -> each.status().phase() == RestorePhase.RESTORED))
                readLosses(image);
        }
        // The previous leader may have stopped between a promotion and the adoption.
        if (restoringCluster || (leads && plan != null)) adoptCatalogs(image);
        if (restoringCluster
                && (running.isEmpty() || !leads)
                && image.groups().values().stream()
                        .allMatch(group -> isRestored(image, group) && adopted.contains(group.id()))
                && readLosses(image)) {
            restoringCluster = false;
            summary()
                    .ifPresent(summary ->
                            summary.groups()
                                    .forEach(group ->
                                            log.atInfo()
                                                    .addKeyValue("group", group.name())
                                                    .addKeyValue(
                                                            "complete_until", group.completeUntil())
                                                    .addKeyValue("source", summary.source())
                                                    .log("cluster restore" + " completed")));
        }
    }

    private void adoptCatalogs(ClusterImage image) {
        for (ShardGroupImage group : image.groups().values()) {
            if (adopted.contains(group.id()) || !isRestored(image, group)) continue;
            try {
                RestoredCatalog.adopt(
                        context,
                        group,
                        adoptionDeadlines.computeIfAbsent(
                                group.id(), _ -> Deadline.after(ADOPTION_TIMEOUT)));
                adopted.add(group.id());
            } catch (LynseException failed) {
                log.atDebug()
                        .addKeyValue("group", group.id())
                        .addKeyValue("reason", failed.getMessage())
                        .log("cannot compare a restored group with the metadata; will retry");
            }
        }
    }

    /** Returns false if the store cannot be read. */
    private boolean readLosses(ClusterImage image) {
        try {
            if (store != null) missing = LossReports.read(store, image.clusterId());
            return true;
        } catch (ObjectStoreException failed) {
            log.atDebug()
                    .addKeyValue("reason", failed.getMessage())
                    .log("cannot read the losses of a restore");
            return false;
        }
    }

    private void readPlan(ClusterImage image) {
        if (store == null) {
            planProblem =
                    "this node has no object store; give every node the same storage settings";
            return;
        }
        try {
            plan =
                    new BucketReader(store)
                            .restoreSource(image.clusterId())
                            .map(PlanSummary::of)
                            .orElse(null);
            missing = LossReports.read(store, image.clusterId());
            if (plan != null) dropped = LossReports.readLateDrops(store, image.clusterId());
            planKnown = plan != null || !restoringCluster;
            planProblem =
                    planKnown
                            ? ""
                            : store.locate(BucketLayout.restorePlan(image.clusterId()))
                                    + " does not exist; give every node the same storage settings";
        } catch (ObjectStoreException failed) {
            planProblem = String.valueOf(failed.getMessage());
        }
        if (restoringCluster && !planKnown)
            log.atWarn()
                    .addKeyValue("reason", planProblem)
                    .log("cannot read the restore plan; will retry");
    }

    private void startPlannedRestores(ClusterImage image) {
        PlanSummary known = plan;
        if (known == null) return;
        startLock.lock();
        try {
            for (ShardGroupImage group : image.groups().values()) {
                GroupRestore last = restores.get(group.id());
                if (!group.awaitsRestore() || (last != null && !last.status().phase().hasEnded()))
                    continue;
                known.manifest(group.id())
                        .ifPresent(manifest ->
                                restores.put(
                                        group.id(),
                                        new GroupRestore(context, group, manifest, lossAccepted)));
            }
        } finally {
            startLock.unlock();
        }
    }

    /** Returns whether the group has its data and accepts writes. */
    private boolean isRestored(ClusterImage image, ShardGroupImage group) {
        return !group.awaitsRestore()
                && group.activeMembers().size() >= image.durability().minActiveMembers()
                && context.health().group(group.id()).filter(GroupStatus::hasPrimary).isPresent();
    }

    /** Returns whether the cluster is being restored. Never blocks. */
    public boolean isRestoringCluster() {
        return restoringCluster;
    }

    /**
     * Describes the restore of the cluster from the members' last probes, or returns empty. Never
     * blocks.
     */
    public Optional<String> progress() {
        if (!restoringCluster) return Optional.empty();
        ClusterImage image = context.authority().image();
        List<RebuildProgress> transfers =
                image.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .flatMap(member ->
                                context
                                        .health()
                                        .node(member.uri())
                                        .map(NodeStatus::report)
                                        .map(NodeReport::rebuild)
                                        .stream())
                        .toList();
        String problem =
                Stream.concat(
                                Stream.of(planProblem),
                                transfers.stream().map(RebuildProgress::problem))
                        .filter(each -> !each.isEmpty())
                        .findFirst()
                        .map(each -> "; the last attempt failed: " + each)
                        .orElse("");
        return Optional.of(
                "the cluster is being restored from the object store: "
                        + image.groups().values().stream()
                                .filter(group -> isRestored(image, group))
                                .count()
                        + " of "
                        + image.groups().size()
                        + " shard groups are ready, and the running transfers have copied "
                        + transfers.stream().mapToLong(RebuildProgress::bytesDone).sum()
                        + " of "
                        + transfers.stream().mapToLong(RebuildProgress::bytesTotal).sum()
                        + " bytes"
                        + problem);
    }

    /** Returns the restore that created the cluster, and this coordinator's later restores. */
    public Optional<RestoreSummary> summary() {
        PlanSummary known = plan;
        var groups = new ArrayList<RestoredGroup>();
        for (ShardGroupImage group : context.authority().image().groups().values()) {
            GroupRestore last = restores.get(group.id());
            GroupRestoreStatus status = last == null ? null : last.status();
            if (status != null && status.phase() != RestorePhase.FAILED) {
                groups.add(
                        new RestoredGroup(
                                group.id().value(),
                                status.phase() == RestorePhase.RESTORED,
                                status.completeUntil()));
            } else if (known != null) {
                groups.add(
                        new RestoredGroup(
                                group.id().value(),
                                !group.awaitsRestore(),
                                known.manifest(group.id())
                                        .map(ManifestSummary::completeUntil)
                                        .orElse(null)));
            }
        }
        if (groups.isEmpty() && missing.isEmpty() && !restoringCluster) return Optional.empty();
        return Optional.of(
                new RestoreSummary(
                        known == null ? "" : known.source(),
                        progress().orElse(""),
                        groups,
                        missing,
                        dropped));
    }

    private static LynseException conflict(String reason) {
        return new LynseException(new LynseError.Conflict(reason));
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
