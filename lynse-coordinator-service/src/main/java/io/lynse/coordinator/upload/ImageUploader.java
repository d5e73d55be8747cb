package io.lynse.coordinator.upload;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.ReshardingRules;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.UploadReport;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.DeploymentKind;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Stores the cluster image while this coordinator is the leader. Only an {@link ImageChange} causes
 * an upload. A deposed leader's upload is harmless, because every image is committed and its key
 * contains its version. Without an object store, this class does nothing. Thread-safe.
 */
public final class ImageUploader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ImageUploader.class);
    private static final int UPLOAD_INTERVALS_PER_CHECK = 10;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration COUNTER_INTERVAL_MAX = Duration.ofSeconds(10);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(5);

    /** The newest image in the store, as read or written under one lease. */
    private record KnownImage(LeaseEpoch lease, StoredImage stored, ClusterImage image) {}

    private final @Nullable ObjectStore store;
    private final Duration counterInterval;
    private final Duration checkInterval;
    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final Supplier<PrimaryClaims> claims;
    private final PeriodicTask task =
            new PeriodicTask("lynse-image-upload", this::pause, this::poll);
    private final ReentrantLock uploadLock = new ReentrantLock();
    private volatile @Nullable KnownImage known;
    private volatile long upToDateNanos = System.nanoTime();
    private volatile String lastError = "";

    @GuardedBy("uploadLock")
    private long checkedNanos = System.nanoTime();

    @GuardedBy("uploadLock")
    private long storedNanos = System.nanoTime();

    public ImageUploader(
            ConfiguredStore configured,
            MetadataAuthority authority,
            Leadership leadership,
            Supplier<PrimaryClaims> claims) {
        this.store = configured.store().orElse(null);
        this.counterInterval =
                Collections.min(List.of(configured.uploadInterval(), COUNTER_INTERVAL_MAX));
        this.checkInterval = configured.uploadInterval().multipliedBy(UPLOAD_INTERVALS_PER_CHECK);
        this.authority = authority;
        this.leadership = leadership;
        this.claims = claims;
    }

    public boolean hasStore() {
        return store != null;
    }

    public void start() {
        if (store != null) task.start();
    }

    /**
     * Returns a stored image with every acknowledged change that a restore needs. Uploads it if
     * necessary. The deadline does not limit a request to the store.
     *
     * @throws LynseException Conflict if there is no store, or if the store has a later image.
     *     Unavailable if this coordinator is not the leader.
     * @throws ObjectStoreException if the store fails
     */
    public StoredImage storeNow(Deadline deadline) {
        if (store == null) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "this coordinator has no object store; set storage.s3_bucket or"
                                    + " storage.object_store_dir on every node"));
        }
        LeaseEpoch lease =
                leadership
                        .heldLease()
                        .orElseThrow(() -> new LynseException(leadership.noLeaderError()));
        authority.confirmedImage(deadline);
        lock(deadline);
        try {
            return update(store, lease, true);
        } finally {
            uploadLock.unlock();
        }
    }

    /** Returns the state of the uploads, or empty if there is no store. Never blocks. */
    public Optional<UploadReport> report() {
        if (store == null) return Optional.empty();
        String location = store.locate("");
        LeaseEpoch lease = leadership.heldLease().orElse(null);
        if (lease == null) return Optional.of(UploadReport.inactive(location));
        KnownImage last = knownUnder(lease);
        if (last == null) return Optional.of(new UploadReport(location, 1, 0, null, lastError));
        boolean pending =
                ImageChange.between(last.image(), ReshardingRules.forRestore(authority.image()))
                        != ImageChange.NONE;
        Duration age = Duration.ofNanos(pending ? System.nanoTime() - upToDateNanos : 0);
        return Optional.of(
                new UploadReport(location, pending ? 1 : 0, 0, age, lastError)
                        .orError(store.readOnlyReason().orElse("")));
    }

    private Duration pause() {
        return lastError.isEmpty() ? POLL_INTERVAL : RETRY_INTERVAL;
    }

    private void poll() {
        uploadLock.lock();
        try {
            LeaseEpoch lease = leadership.heldLease().orElse(null);
            if (lease == null) lastError = "";
            if (lease != null && store != null && claims.get().reported())
                update(store, lease, false);
        } catch (RuntimeException failure) {
            onFailure(failure); // The health reports it as upload_failing.
        } finally {
            uploadLock.unlock();
        }
    }

    /** Throws unless the primaries' claims allow this coordinator to change the store. */
    void requireValidClaims() {
        claims.get().requireValid();
    }

    @GuardedBy("uploadLock")
    private StoredImage update(ObjectStore target, LeaseEpoch lease, boolean immediately) {
        requireValidClaims();
        // A failed PUT may have taken effect, so the store is read again after a failure.
        KnownImage last = lastError.isEmpty() ? knownUnder(lease) : null;
        if (last != null && hasVanished(target, last.stored())) {
            log.atWarn().log("the store has lost the cluster image; uploading it again");
            known = null;
            last = null;
        }
        if (last == null) last = readNewest(target, lease);
        long startNanos = System.nanoTime();
        ClusterImage image = ReshardingRules.forRestore(authority.image());
        ImageChange change =
                last == null ? ImageChange.SCHEMA : ImageChange.between(last.image(), image);
        boolean deferred =
                change == ImageChange.ID_COUNTERS
                        && !immediately
                        && startNanos - storedNanos < counterInterval.toNanos();
        if (last == null || (change != ImageChange.NONE && !deferred)) {
            if (last != null) requireOlder(target, last.stored(), image);
            StoredImage stored = encode(image);
            target.put(stored.key(), stored.encode());
            last = new KnownImage(lease, stored, image);
            storedNanos = System.nanoTime();
        }
        // Later images share their collections with this one, so comparing them is cheap.
        if (change == ImageChange.NONE) last = new KnownImage(lease, last.stored(), image);
        if (!deferred) upToDateNanos = startNanos;
        known = last;
        if (!lastError.isEmpty()) log.atInfo().log("cluster image uploads resumed");
        lastError = "";
        return last.stored();
    }

    /** Sends at most one request per check interval. */
    @GuardedBy("uploadLock")
    private boolean hasVanished(ObjectStore target, StoredImage image) {
        if (System.nanoTime() - checkedNanos < checkInterval.toNanos()) return false;
        checkedNanos = System.nanoTime();
        return target.list(image.key()).isEmpty();
    }

    private @Nullable KnownImage knownUnder(LeaseEpoch lease) {
        KnownImage last = known;
        return last != null && last.lease().equals(lease) ? last : null;
    }

    private @Nullable KnownImage readNewest(ObjectStore target, LeaseEpoch lease) {
        // A corrupt image restores nothing, so it must not prevent its own replacement.
        var corrupt = new ArrayList<String>();
        StoredImage stored =
                new BucketReader(target, corrupt::add)
                        .newestImage(authority.image().clusterId())
                        .orElse(null);
        if (!corrupt.isEmpty()) {
            authority.confirmedImage(Deadline.after(CONFIRMATION_TIMEOUT));
            return null;
        }
        if (stored == null) return null;
        // The local image may lag behind the image that the previous leader has stored.
        if (stored.metaEpoch() > authority.image().metaEpoch()) {
            authority.confirmedImage(Deadline.after(CONFIRMATION_TIMEOUT));
        }
        try {
            return new KnownImage(lease, stored, ImageWire.fromBytes(stored.content()));
        } catch (IllegalArgumentException malformed) {
            throw new ObjectStoreException(
                    ObjectStoreException.StoreFailure.CORRUPT,
                    target.locate(stored.key()) + " is not a cluster image; delete the object",
                    malformed);
        }
    }

    private static void requireOlder(ObjectStore target, StoredImage stored, ClusterImage image) {
        if (stored.metaEpoch() < image.metaEpoch()) return;
        throw new LynseException(
                new LynseError.Conflict(
                        ("the stored cluster image %s is not older than this cluster's metadata"
                                        + " (version %d), so the metadata was rolled back. Restore"
                                        + " from the object store, or recover the metadata")
                                .formatted(target.locate(stored.key()), image.metaEpoch())));
    }

    private static StoredImage encode(ClusterImage image) {
        return new StoredImage(
                image.clusterId(),
                image.metaEpoch(),
                Instant.now(),
                image.topology() == null ? DeploymentKind.CLUSTER_JSON : DeploymentKind.EQUAL_NODES,
                List.copyOf(image.groups().keySet()),
                ImageWire.toBytes(image),
                image.formatLevel() >= FormatLevel.MANY_COLLECTIONS.number());
    }

    private void onFailure(RuntimeException failure) {
        boolean expected =
                failure instanceof LynseException || failure instanceof ObjectStoreException;
        String reason = expected ? String.valueOf(failure.getMessage()) : failure.toString();
        if (lastError.isEmpty() && !task.isClosed()) {
            log.atWarn()
                    .addKeyValue("reason", reason)
                    .setCause(expected ? null : failure)
                    .log("cluster image upload failed; retrying in the background");
        }
        lastError = reason;
    }

    private void lock(Deadline deadline) {
        try {
            if (uploadLock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) return;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        throw new LynseException(
                new LynseError.Unavailable(
                        "an upload of the cluster image is still running", RETRY_INTERVAL));
    }

    /** Does not wait for the store. */
    @Override
    public void close() {
        task.close();
    }
}
