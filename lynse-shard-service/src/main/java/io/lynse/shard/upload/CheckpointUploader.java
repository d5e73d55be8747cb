package io.lynse.shard.upload;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.UploadReport;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.resource.TaskGroup;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;

/**
 * Keeps the restore point of one member's group up to date while the member is the primary or a
 * standalone node. Without an object store, it does nothing.
 *
 * <p>A timer polls the member's role and its last write, so the write path never calls this class.
 * At most one upload runs at a time. The lock is never held during I/O. Thread-safe.
 */
public final class CheckpointUploader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CheckpointUploader.class);

    /** How long a client's checkpoint waits for its upload. */
    private static final Duration CHECKPOINT_WAIT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** The state of one primary epoch. The uploader's lock guards the mutable parts. */
    private static final class Term {
        final UploadTarget target;
        final ManifestPublisher publisher;
        final UploadSchedule schedule;
        String manifestKey = "";
        boolean inspectionRequested;

        /** Completes with the result of the next upload that starts. */
        CompletableFuture<String> nextResult = new CompletableFuture<>();

        Term(UploadTarget target, ManifestPublisher publisher, UploadSchedule schedule) {
            this.target = target;
            this.publisher = publisher;
            this.schedule = schedule;
        }
    }

    private final @Nullable ObjectStore store;
    private final Duration interval;
    private final Duration grace;
    private final UploadSource source;
    private final IntSupplier pendingBlocks;
    private final TaskGroup timer;
    private final TaskGroup uploads;

    // Kept while the member does not lead, because an epoch must have only one upload plan.
    private @Nullable Term term;
    private boolean uploadEvenIfEmpty;
    private boolean running;
    private volatile String blockError = "";

    private CheckpointUploader(
            UploadResources resources, UploadSource source, IntSupplier pendingBlocks) {
        this.store = resources.store.store().orElse(null);
        this.interval = resources.store.uploadInterval();
        this.grace = resources.store.gracePeriod();
        this.source = source;
        this.pendingBlocks = pendingBlocks;
        this.timer = resources.timer.newGroup();
        this.uploads = resources.uploads.newGroup();
    }

    /**
     * Starts the uploader. A standalone node must not have accepted a write since it opened. The
     * uploader must be closed before the storage.
     *
     * @param pendingBlocks counts the sealed log blocks that are not in the store
     */
    public static CheckpointUploader start(
            UploadResources resources,
            LocalReplica storage,
            NodeMembership membership,
            MemberDriver member,
            IntSupplier pendingBlocks) {
        var uploader =
                new CheckpointUploader(
                        resources, new UploadSource(storage, membership, member), pendingBlocks);
        if (uploader.store != null) {
            uploader.timer.execute(uploader::poll);
            uploader.timer.repeat(uploader::poll, POLL_INTERVAL);
        }
        return uploader;
    }

    /**
     * Starts an upload after a client's checkpoint, and waits for it for a limited time. Does not
     * wait during an outage, and never fails.
     */
    public void uploadAfterCheckpoint() {
        CompletableFuture<String> result;
        synchronized (this) {
            Term current = currentTerm();
            if (current == null
                    || current.schedule.isFailing()
                    || current.schedule.covers(source.lastChange())) return;
            result = current.nextResult;
            current.schedule.request();
            startIfDue(current);
        }
        try {
            await(result, Deadline.after(CHECKPOINT_WAIT));
        } catch (LynseException notUploaded) {
            // The checkpoint is on the local disk, and the status reports the pending upload.
        }
    }

    /**
     * Waits until the restore point has every write that was acknowledged before this call. The
     * upload continues after the deadline.
     *
     * @return the key of the manifest
     * @throws LynseException Conflict if there is no store, or if the store is misconfigured or has
     *     newer data. Unavailable if the upload fails or is still running.
     */
    public String uploadNow(Deadline deadline) {
        if (store == null) throw noStore();
        CompletableFuture<String> result;
        synchronized (this) {
            uploadEvenIfEmpty = true;
            Term current = currentTerm();
            if (current == null) {
                throw UploadSource.unavailable("this node is not a serving primary");
            }
            // The store may have lost objects of a restore point that has every write.
            current.inspectionRequested = true;
            result = current.nextResult;
            current.schedule.request();
            startIfDue(current);
        }
        return await(result, deadline);
    }

    /** Lets the current epoch replace a restore point that has writes which this member lacks. */
    public synchronized void allowReplacement() {
        Term current = currentTerm();
        if (current != null) current.publisher.allowReplacement();
    }

    /** Returns the error for a request that needs an object store on a node without one. */
    public static LynseException noStore() {
        return new LynseException(
                new LynseError.Conflict(
                        "this node has no object store; set storage.s3_bucket or"
                                + " storage.object_store_dir on every node"));
    }

    /**
     * Returns the prefix that this member may write to. The result is empty unless the member leads
     * and has verified that the store has no newer data. Never blocks.
     */
    public synchronized Optional<UploadTarget> target() {
        return Optional.ofNullable(currentTerm()).flatMap(now -> now.publisher.confirmedTarget());
    }

    /**
     * Checks that no copy of this standalone node has taken over the prefix. Blocks.
     *
     * @throws LynseException Conflict if one has, which also suspends the uploads. Unavailable if
     *     this node has not been allowed to upload yet.
     */
    public void requireSoleWriter() {
        Term current;
        synchronized (this) {
            current = currentTerm();
        }
        if (current == null) return; // An empty node has no objects.
        if (current.publisher.confirmedTarget().isEmpty()) {
            throw UploadSource.unavailable(
                    "this node has not verified the restore point; see the upload status");
        }
        try {
            current.publisher.requireSoleWriter();
        } catch (LynseException superseded) {
            throw onFailure(current, superseded);
        }
    }

    /** Throws unless this member may write to a result of {@link #target}. Blocks. */
    void claim(UploadTarget target) {
        Term current;
        synchronized (this) {
            current = currentTerm();
        }
        if (current == null || !current.publisher.confirmedTarget().equals(Optional.of(target))) {
            throw UploadSource.unavailable("this node is stopping, or is no longer the primary");
        }
        current.publisher.claimEpoch();
    }

    /** Sets the reason why log blocks stay local, or clears it with an empty string. */
    void reportBlockError(String error) {
        blockError = error;
    }

    /** Returns the state of the uploads, or empty if there is no store. */
    public Optional<UploadReport> report() {
        if (store == null) return Optional.empty();
        String location = store.locate("");
        int blocks = pendingBlocks.getAsInt();
        synchronized (this) {
            Term current = currentTerm();
            UploadReport report =
                    current == null
                            ? UploadReport.inactive(location)
                            : current.schedule
                                    .report(location, blocks, System.nanoTime())
                                    .orError(blockError)
                                    .withLosses(
                                            current.publisher.missingObjects(),
                                            current.publisher.losses());
            // A replica also reports its claim, because a failover would suspend the uploads.
            return Optional.of(
                    store.readOnlyReason().map(report::withRejectedClaim).orElse(report));
        }
    }

    private synchronized void poll() {
        Term current = currentTerm();
        if (current != null) startIfDue(current);
    }

    /** Returns the up-to-date term, or null if this member must not upload. */
    private @Nullable Term currentTerm() {
        UploadTarget target = source.target(uploadEvenIfEmpty);
        Term current = term;
        if (current != null && !current.target.equals(target)) {
            current.nextResult.completeExceptionally(
                    UploadSource.unavailable("this node is stopping, or is no longer the primary"));
            current.nextResult = new CompletableFuture<>();
        }
        if (store == null || target == null) return null;
        if (current == null || !current.target.equals(target)) {
            current =
                    new Term(
                            target,
                            new ManifestPublisher(store, source, target, grace),
                            new UploadSchedule(interval, System.nanoTime()));
            term = current;
        }
        current.schedule.observe(source.lastChange(), System.nanoTime());
        return current;
    }

    private void startIfDue(Term current) {
        if (running) return;
        long nowNanos = System.nanoTime();
        if (current.schedule.isDue(nowNanos)) {
            running = uploads.execute(() -> run(current));
        } else if (current.schedule.isCheckDue(nowNanos)) {
            current.schedule.onCheck(nowNanos);
            running = uploads.execute(() -> check(current));
        }
    }

    /** Requests an upload if the store has lost a part of an idle group's restore point. */
    private void check(Term current) {
        try {
            if (!current.publisher.needsRepair()) return;
            log.atWarn()
                    .addKeyValue("group", current.target.group())
                    .log("the store has lost objects of the restore point; uploading them again");
            synchronized (this) {
                current.schedule.onLost();
                current.schedule.request();
                current.inspectionRequested = true;
            }
        } catch (RuntimeException | OutOfMemoryError failure) {
            var _ = onFailure(current, failure);
        } finally {
            synchronized (this) {
                running = false;
            }
        }
    }

    private void run(Term current) {
        CompletableFuture<String> result;
        boolean inspect;
        synchronized (this) {
            result = current.nextResult;
            current.nextResult = new CompletableFuture<>();
            current.schedule.onStart();
            // After a failure, reading first avoids a checkpoint and a lease during an outage.
            inspect =
                    current.manifestKey.isEmpty()
                            || current.schedule.isFailing()
                            || current.inspectionRequested;
            current.inspectionRequested = false;
        }
        try {
            result.complete(upload(current, inspect));
        } catch (RuntimeException | OutOfMemoryError failure) {
            result.completeExceptionally(onFailure(current, failure));
        } finally {
            synchronized (this) {
                running = false;
            }
        }
    }

    private String upload(Term current, boolean inspect) {
        long startNanos = System.nanoTime();
        Lsn lastChange = source.lastChange();
        if (inspect || current.publisher.hasSuccessor()) {
            StoredManifest found = current.publisher.inspect().orElse(null);
            boolean upToDate =
                    found != null
                            && source.isInHistory(found.epoch(), found.lsn())
                            && source.hasOnlyChecksums(found.lsn(), lastChange);
            if (found != null
                    && upToDate
                    && found.erasedLsn().compareTo(source.erasedLsn()) >= 0
                    && current.publisher.hasFiles(found)) {
                return onCovered(current, found, lastChange, startNanos, false);
            }
            synchronized (this) {
                // The store contradicts an age of zero, or the restore point lacks a file.
                if (upToDate || current.schedule.covers(lastChange)) current.schedule.onLost();
                if (found != null && !upToDate) {
                    current.schedule.onOutdated(found.completeUntil(), Instant.now(), startNanos);
                }
            }
        } else {
            synchronized (this) {
                // The previous upload may have included the writes of this request.
                if (current.schedule.covers(lastChange)) return current.manifestKey;
            }
        }
        StoredManifest published = current.publisher.publish();
        return onCovered(current, published, published.lsn(), startNanos, true);
    }

    private synchronized String onCovered(
            Term current, StoredManifest manifest, Lsn lsn, long startNanos, boolean uploaded) {
        if (current.schedule.isFailing()) {
            log.atInfo().addKeyValue("group", manifest.group()).log("checkpoint uploads resumed");
        }
        log.atDebug().addKeyValue("manifest", manifest.key()).log("restore point is up to date");
        current.manifestKey = manifest.key();
        current.schedule.onCovered(lsn, source.lastChange(), startNanos, uploaded);
        return current.manifestKey;
    }

    /** Records a failure, and returns the error for the callers of {@link #uploadNow}. */
    private synchronized LynseException onFailure(Term current, Throwable failure) {
        boolean expected =
                failure instanceof LynseException || failure instanceof ObjectStoreException;
        String reason = expected ? String.valueOf(failure.getMessage()) : failure.toString();
        if (!current.schedule.isFailing() && current.target.equals(source.target(true))) {
            log.atWarn()
                    .addKeyValue("group", current.target.group())
                    .addKeyValue("reason", reason)
                    .setCause(expected ? null : failure)
                    .log("checkpoint upload failed; retrying in the background");
        }
        current.schedule.onFailure(reason, System.nanoTime());
        return switch (failure) {
            case LynseException known when known.error() instanceof LynseError.Conflict -> known;
            case ObjectStoreException failed
                    when failed.failure() == ObjectStoreException.StoreFailure.MISCONFIGURED ->
                    new LynseException(new LynseError.Conflict(reason));
            default -> UploadSource.unavailable("the checkpoint upload failed: " + reason);
        };
    }

    private static String await(CompletableFuture<String> result, Deadline deadline) {
        try {
            return result.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw UploadSource.unavailable("the checkpoint upload is still running");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw UploadSource.unavailable("this node is stopping");
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof LynseException cause) throw cause;
            throw new IllegalStateException(failed.getCause());
        }
    }

    /** Does not wait for the store. A running upload ends without publishing its manifest. */
    @Override
    public void close() {
        timer.close();
        uploads.close();
        source.close();
        synchronized (this) {
            currentTerm(); // Fails the waiting requests.
        }
    }
}
