package io.lynse.shard.restore;

import io.lynse.backend.status.RestoreSummary;
import io.lynse.config.settings.RestoreSettings;
import io.lynse.error.IoErrors;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.row.HybridClock;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.DeploymentKind;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredCluster;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredRestorePlan;
import io.lynse.objectstore.restore.LossReports;
import io.lynse.objectstore.restore.RestoreSources;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.membership.RuntimeState;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.directory.AtomicFile;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.log.EpochEnd;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.streams.StreamDataset;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Restores an empty standalone node in the background, while the node rejects data requests. A
 * failed attempt is retried, so the restore continues when the store is repaired. Thread-safe.
 */
public final class StandaloneRestore implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StandaloneRestore.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final LocalReplica storage;
    private final NodeMembership membership;
    private final HybridClock clock;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable Thread thread;
    private volatile @Nullable StoredBackup source;
    private volatile @Nullable CheckpointReceiver receiver;
    private volatile String failure = "";
    private volatile boolean running;
    private volatile List<String> missing = List.of();

    public StandaloneRestore(LocalReplica storage, NodeMembership membership, HybridClock clock) {
        this.storage = storage;
        this.membership = membership;
        this.clock = clock;
    }

    /**
     * Starts the restore if the node is empty and one is requested or was interrupted. A node with
     * data never contacts the store here. Call this before the node serves.
     *
     * @param mayJoinCluster whether a coordinator can make this node a member. Such a node starts
     *     beside the data of a cluster, and also if the store is unreachable.
     * @throws StorageOpenException if the node must not start
     */
    public void start(
            ConfiguredStore configured, RestoreSettings settings, boolean mayJoinCluster) {
        // A crash may have interrupted a restore after the installation.
        if (storage.quarantineReason() == null
                && membership.state().persistent().assignment() == null
                && Files.exists(marker())) adoptFormatLevel();
        if (storage.quarantineReason() != null
                || !storage.lastLsn().equals(Lsn.NONE)
                || membership.state().persistent().assignment() != null) {
            if (settings.isRequested())
                log.atInfo().log("nothing is restored, because the data directory is not empty");
            return;
        }
        ObjectStore store = configured.store().orElse(null);
        if (store == null) {
            if (settings.isRequested())
                throw new StorageOpenException(RestoreSources.noStoreMessage());
            return;
        }
        try {
            Optional<StoredBackup> state =
                    settings.isRequested()
                            ? requested(store, settings, mayJoinCluster)
                            : interrupted(store, mayJoinCluster);
            state.ifPresent(found -> begin(store, found, settings.acceptDataLoss()));
        } catch (ObjectStoreException failed) {
            if (settings.isRequested() || !mayJoinCluster || Files.exists(marker()))
                throw new StorageOpenException(IoErrors.describe(failed), failed);
            log.atWarn()
                    .addKeyValue("reason", failed.getMessage())
                    .log("cannot check whether the object store has data to restore");
        }
    }

    private Optional<StoredBackup> requested(
            ObjectStore store, RestoreSettings settings, boolean mayJoinCluster) {
        var sources = new RestoreSources(store, settings.acceptDataLoss());
        StoredBackup state;
        try {
            state = sources.select(settings.fromBackup(), Instant.now());
        } catch (ObjectStoreException unusable) {
            // A wiped member must rejoin its cluster, even if the flag names a deleted backup.
            if (!mayJoinCluster || !hasOnlyClusters(new BucketReader(store))) throw unusable;
            log.atWarn()
                    .addKeyValue("reason", unusable.getMessage())
                    .log("nothing is restored; waiting for a coordinator");
            return Optional.empty();
        }
        if (state.kind() != DeploymentKind.STANDALONE) {
            if (!mayJoinCluster) {
                throw new StorageOpenException(
                        store.locate(BucketLayout.clusterPrefix(state.cluster()))
                                + " has the data of a cluster, which a standalone node cannot"
                                + " restore; add a cluster block to the configuration. One node is"
                                + " enough");
            }
            log.atInfo().log(
                    "the object store has the data of a cluster; waiting for its coordinator to"
                            + " restore this node");
            return Optional.empty();
        }
        sources.requireComplete(state);
        var plan = new StoredRestorePlan(storage.nodeId().value(), Instant.now(), state);
        store.put(plan.key(), plan.encode());
        LossReports.record(store, BucketLayout.planLosses(plan.cluster()), sources.skipped());
        return Optional.of(state);
    }

    private static boolean hasOnlyClusters(BucketReader reader) {
        List<String> ids = reader.clusterIds();
        return !ids.isEmpty()
                && ids.stream()
                        .noneMatch(id -> reader.groups(id).contains(BucketLayout.STANDALONE_GROUP));
    }

    private Optional<StoredBackup> interrupted(ObjectStore store, boolean mayJoinCluster) {
        var reader = new BucketReader(store);
        String self = storage.nodeId().value();
        List<StoredCluster> current = reader.currentClusters();
        Optional<StoredManifest> own = reader.restorePoint(self, BucketLayout.STANDALONE_GROUP);
        if (own.isPresent() && own.get().lsn().equals(Lsn.NONE)) return Optional.empty();
        if (own.isEmpty()) {
            Optional<StoredRestorePlan> plan = reader.restorePlan(self);
            if (plan.isPresent()) return plan.map(StoredRestorePlan::source);
        }
        List<StoredCluster> blocking =
                current.stream()
                        .filter(each ->
                                !mayJoinCluster
                                        || reader.restorePoint(
                                                        each.cluster(),
                                                        BucketLayout.STANDALONE_GROUP)
                                                .isPresent())
                        .toList();
        if (blocking.isEmpty()) return Optional.empty();
        throw new StorageOpenException(new RestoreSources(store).usedPrefixMessage(blocking));
    }

    /**
     * The marker of an unfinished restore keeps the node from starting empty during a store outage.
     */
    private Path marker() {
        return storage.directory().resolve("restoring");
    }

    private void begin(ObjectStore store, StoredBackup state, boolean lossAccepted) {
        source = state;
        StoredManifest manifest = state.manifest(BucketLayout.STANDALONE_GROUP).orElse(null);
        membership.setFinalizedLevel(provenLevel(manifest));
        if (manifest == null || manifest.lsn().equals(Lsn.NONE))
            return; // The backup of an empty node.
        AtomicFile.write(marker(), new byte[0]);
        running = true;
        membership.rejectRequestsDuring(this::progress);
        log.atInfo()
                .addKeyValue("manifest", store.locate(manifest.key()))
                .log("restoring from the object store");
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("lynse-restore")
                        .start(() -> run(store, manifest, lossAccepted));
    }

    /** A node of an older release may still use the prefix, and could not read a newer format. */
    private static int provenLevel(@Nullable StoredManifest manifest) {
        if (manifest == null) return FormatLevel.VECTORS.number();
        if (manifest.formatLevel() > 0)
            return Math.min(manifest.formatLevel(), FormatLevel.CURRENT.number());
        // This is the last level of the release that added the compression.
        if (manifest.compressed()) return FormatLevel.LONG_SLICES.number();
        return (manifest.hasPacks() ? FormatLevel.PACKS : FormatLevel.VECTORS).number();
    }

    private void run(ObjectStore store, StoredManifest manifest, boolean lossAccepted) {
        try {
            do {
                try {
                    attempt(store, manifest, lossAccepted);
                    if (!storage.lastLsn().equals(Lsn.NONE)) AtomicFile.delete(marker());
                    return;
                } catch (RuntimeException failed) {
                    String reason = IoErrors.describe(failed);
                    if (!reason.equals(failure))
                        log.atError()
                                .addKeyValue("reason", reason)
                                .log("restore failed; will retry");
                    failure = reason;
                }
            } while (!closed.await(RETRY_INTERVAL.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void attempt(ObjectStore store, StoredManifest manifest, boolean lossAccepted) {
        try (CheckpointReceiver staging = storage.checkpointReceiver()) {
            receiver = staging;
            String self = storage.nodeId().value();
            String report = lossAccepted ? BucketLayout.groupLosses(self, manifest.group()) : null;
            CheckpointContents contents =
                    new ManifestInstaller(store)
                            .stage(manifest, report, staging, () -> closed.getCount() == 0);
            if (contents == null) return;
            missing = LossReports.read(store, self);
            // The next write claims an epoch above those of the restored log. The membership file
            // must exist before the log has entries.
            Epoch seen =
                    Stream.concat(
                                    contents.epochs().stream().map(EpochEnd::epoch),
                                    Stream.of(membership.state().persistent().seenEpoch()))
                            .max(Comparator.naturalOrder())
                            .orElseThrow();
            membership.transitionTo(
                    RuntimeState.started(membership.self(), new PersistentState(null, seen, seen)));
            storage.install(staging);
        }
        adoptFormatLevel();
        storage.log().setCommitRule(new CommitRule.WhenDurable());
        clock.observe(storage.largestStamp());
        running = false;
        log.atInfo()
                .addKeyValue("lsn", manifest.lsn())
                .addKeyValue("complete_until", manifest.completeUntil())
                .log("restore completed");
    }

    /**
     * Data in the new layout proves that its source was finalized. No older release can open it.
     */
    private void adoptFormatLevel() {
        if (membership.finalizedLevel() < FormatLevel.LOG_LAYOUT.number()
                && storage.requireStore().dataset(StreamDataset.class).usesLogLayout())
            membership.setFinalizedLevel(FormatLevel.LOG_LAYOUT.number());
    }

    /** Describes the running restore, or returns empty if there is none. */
    public Optional<String> progress() {
        if (!running) return Optional.empty();
        CheckpointReceiver staging = receiver;
        return Optional.of(
                "this node is being restored from the object store"
                        + (staging == null
                                ? ""
                                : ": "
                                        + staging.bytesDone()
                                        + " of "
                                        + staging.bytesTotal()
                                        + " bytes")
                        + (failure.isEmpty() ? "" : "; the last attempt failed: " + failure));
    }

    /** Returns the status of the restore, or empty if this process has not restored anything. */
    public Optional<RestoreSummary> summary() {
        return Optional.ofNullable(source)
                .map(state ->
                        new RestoreSummary(
                                state.cluster() + "/" + state.name(),
                                progress().orElse(""),
                                List.of(
                                        new RestoreSummary.RestoredGroup(
                                                BucketLayout.STANDALONE_GROUP.value(),
                                                !running,
                                                state.completeUntil().orElse(null))),
                                missing,
                                List.of()));
    }

    /**
     * Does not interrupt the thread, because an interrupt would close the files of an installation.
     */
    @Override
    public void close() {
        closed.countDown();
        Thread started = thread;
        try {
            if (started != null) started.join(CLOSE_TIMEOUT);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
