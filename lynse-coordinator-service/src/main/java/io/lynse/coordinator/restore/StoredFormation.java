package io.lynse.coordinator.restore;

import io.lynse.config.settings.RestoreSettings;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.metadata.FirstImageSource;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.RestoredImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.DeploymentKind;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredCluster;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredRestorePlan;
import io.lynse.objectstore.restore.LossReports;
import io.lynse.objectstore.restore.RestoreSources;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Decides from the object store how a new cluster starts: empty if the prefix is unused, or as a
 * restore. No cluster forms while the store is unreachable. An existing cluster never calls this
 * class.
 */
public final class StoredFormation implements FirstImageSource {
    private static final Logger log = LoggerFactory.getLogger(StoredFormation.class);

    private final ClusterConfig cluster;
    private final @Nullable ObjectStore store;
    private final RestoreSettings settings;
    private final IntSupplier initialLevel;

    /**
     * Creates the source.
     *
     * @param initialLevel the format level of an empty cluster. A restore keeps the level of its
     *     source, because older nodes may still use the prefix.
     */
    public StoredFormation(
            ClusterConfig cluster,
            ConfiguredStore configured,
            RestoreSettings settings,
            IntSupplier initialLevel) {
        this.cluster = cluster;
        this.store = configured.store().orElse(null);
        this.settings = settings;
        this.initialLevel = initialLevel;
    }

    @Override
    public void verify() {
        Optional<RestoreSelection> _ = withStore(this::source);
    }

    @Override
    public ClusterImage create(UUID raftGroup) {
        ClusterImage fresh = cluster.firstImage(UUID.randomUUID().toString());
        return withStore(() -> source().map(selection -> restored(raftGroup, fresh, selection)))
                .orElseGet(() -> cluster.firstImage(fresh.clusterId(), initialLevel.getAsInt()));
    }

    /** Returns the state to restore, or empty if the cluster starts without data. */
    private Optional<RestoreSelection> source() {
        if (store == null) {
            if (settings.isRequested()) throw new ConfigException(RestoreSources.noStoreMessage());
            return Optional.empty();
        }
        var sources = new RestoreSources(store, settings.acceptDataLoss());
        if (!settings.isRequested()) {
            List<StoredCluster> current = new BucketReader(store).currentClusters();
            if (current.isEmpty()) return Optional.empty();
            throw new ConfigException(
                    "refusing to form a new cluster: " + sources.usedPrefixMessage(current));
        }
        StoredBackup state = sources.select(settings.fromBackup(), Instant.now());
        if (state.kind() == DeploymentKind.STANDALONE) {
            throw new ConfigException(
                    store.locate(BucketLayout.clusterPrefix(state.cluster()))
                            + " has the data of a standalone node. Restore it on a node without a"
                            + " cluster, then copy it with `lynse cluster adopt`");
        }
        sources.requireComplete(state);
        RestoreSelection selection = RestoreSelection.read(store, state, sources.skipped());
        if (!selection.losses().isEmpty() && !settings.acceptDataLoss()) {
            throw new ConfigException(
                    "nothing was restored, because the restore would leave out data: "
                            + String.join("; ", selection.losses())
                            + ". Restore another backup, or repeat the command with"
                            + " --accept-data-loss on every node");
        }
        return Optional.of(selection);
    }

    private ClusterImage restored(UUID raftGroup, ClusterImage fresh, RestoreSelection selection) {
        ObjectStore objects = Objects.requireNonNull(store);
        StoredBackup state = selection.state();
        StoredImage stored = Objects.requireNonNull(state.image());
        ClusterImage source = selection.image().withAllGroupsOpen(Instant.now().toEpochMilli());
        var epochs = new HashMap<ShardGroupId, Epoch>();
        state.manifests().stream()
                .filter(manifest -> !manifest.lsn().equals(Lsn.NONE))
                .forEach(manifest -> epochs.put(manifest.group(), manifest.epoch()));
        ClusterImage image;
        try {
            image =
                    RestoredImage.of(
                            clusterId(objects, raftGroup, stored, state), fresh, source, epochs);
        } catch (IllegalArgumentException mismatch) {
            throw new ConfigException(
                    "cannot restore "
                            + objects.locate(stored.key())
                            + ": "
                            + mismatch.getMessage());
        }
        var plan = new StoredRestorePlan(image.clusterId(), Instant.now(), state);
        if (new BucketReader(objects).restorePlan(plan.cluster()).isEmpty())
            objects.put(plan.key(), plan.encode());
        LossReports.record(objects, BucketLayout.planLosses(plan.cluster()), selection.losses());
        LossReports.recordLateDrops(objects, plan.cluster(), selection.dropped());
        warnOfOtherFactor(source.topology(), image.topology());
        source.groups().keySet().forEach(group -> warnIfEmpty(group, state));
        return image;
    }

    /**
     * Derives the id from the owners and the plan. Coordinators that form concurrently therefore
     * either agree on the plan, or store their plans under different keys. The same owners can
     * restore the same state again, so an id that has uploaded is skipped.
     */
    private static String clusterId(
            ObjectStore objects, UUID raftGroup, StoredImage image, StoredBackup state) {
        String identity =
                raftGroup
                        + " "
                        + image.key()
                        + " "
                        + state.manifests().stream().map(StoredManifest::key).toList();
        while (true) {
            identity = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString();
            if (objects.list(BucketLayout.imagesPrefix(identity)).isEmpty()
                    && new BucketReader(objects).groups(identity).isEmpty()) return identity;
        }
    }

    private static void warnOfOtherFactor(@Nullable Topology stored, @Nullable Topology restored) {
        if (stored == null
                || restored == null
                || stored.replicationFactor() == restored.replicationFactor()) return;
        log.atWarn()
                .addKeyValue("stored", stored.replicationFactor())
                .addKeyValue("replication_factor", restored.replicationFactor())
                .log(
                        "the restore uses cluster.replication_factor, which differs from the stored"
                                + " cluster's factor; to change it, run 'lynse cluster"
                                + " set-replication-factor' after the restore");
    }

    private static void warnIfEmpty(ShardGroupId group, StoredBackup state) {
        if (state.manifest(group).isPresent()) return;
        log.atWarn()
                .addKeyValue("group", group)
                .log("the object store has no checkpoint of this shard group; it starts empty");
    }

    private static <T> T withStore(Supplier<T> step) {
        try {
            return step.get();
        } catch (ObjectStoreException failed) {
            if (failed.failure() != StoreFailure.UNAVAILABLE)
                throw new ConfigException(String.valueOf(failed.getMessage()));
            throw new LynseException(
                    new LynseError.Unavailable(
                            "a new cluster forms only after it has checked the object store for"
                                    + " existing data: "
                                    + failed.getMessage(),
                            Duration.ofSeconds(1)),
                    failed);
        }
    }
}
