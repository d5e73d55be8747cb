package io.lynse.shard.replica;

import io.lynse.model.row.HybridClock;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.MemberCore.NeededCheckpoint;
import io.lynse.shard.transfer.CatchUp;
import io.lynse.shard.transfer.CatchUpProgress;
import io.lynse.shard.transfer.RemoteCheckpointSources;
import io.lynse.shard.transfer.StoredCheckpoints;
import io.lynse.shard.transfer.StoredCheckpoints.RestoreRequest;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointReceiver;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Rebuilds a member's data from a checkpoint. Starting or cancelling a transfer can read all staged
 * files or wait for the checkpoint source, so these steps run in order on a dedicated thread. Only
 * the installation blocks the caller.
 *
 * <p>Except for the progress, it is confined to the member loop.
 */
public final class ReplicaRebuild implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ReplicaRebuild.class);

    private final LocalReplica storage;
    private final CatchUp catchUp;
    private final RemoteCheckpointSources sources;
    private final HybridClock clock;
    private final ExecutorService executor =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("lynse-rebuild").factory());
    private volatile StoredCheckpoints stored = StoredCheckpoints.NONE;
    private volatile @Nullable MemberRestore restore;
    private volatile @Nullable String
            restoreFailure; // shown to coordinators until the next attempt
    private @Nullable NeededCheckpoint fetching;
    private boolean mayHaveStagedFiles = true; // a previous process may have left staged files

    /**
     * Creates the rebuilder.
     *
     * @param clock advanced past the timestamps of each installed checkpoint
     */
    public ReplicaRebuild(
            LocalReplica storage,
            CatchUp catchUp,
            RemoteCheckpointSources sources,
            HybridClock clock) {
        this.storage = storage;
        this.catchUp = catchUp;
        this.sources = sources;
        this.clock = clock;
    }

    /** Enables restores from the object store, and returns this object. */
    public ReplicaRebuild restoringFrom(StoredCheckpoints source) {
        stored = source;
        return this;
    }

    /**
     * Starts a restore from the object store, unless it is already running.
     *
     * @return why the previous attempt for this manifest failed, in which case none is started
     */
    Optional<String> restore(RestoreRequest request, MemberRestore.Installation installation) {
        MemberRestore current = restore;
        if (current != null && current.isFor(request)) {
            if (!current.hasEnded()) return Optional.empty();
            restore = null;
            restoreFailure = current.failure();
            return Optional.ofNullable(current.failure());
        }
        cancelRestore();
        var next = new MemberRestore(storage, request);
        restore = next;
        mayHaveStagedFiles = true;
        runAsync(() -> next.run(stored, installation));
        return Optional.empty();
    }

    private void cancelRestore() {
        MemberRestore current = restore;
        restore = null;
        restoreFailure = null;
        if (current != null) current.cancel();
    }

    /** Like {@link #install}, for a checkpoint from the object store. */
    void installRestored(CheckpointReceiver receiver) {
        storage.install(receiver);
        clock.observe(storage.largestStamp());
    }

    /**
     * Fetches a checkpoint. Failures are retried until the transfer completes or is cancelled.
     *
     * @param whenFetched called on another thread when the checkpoint is staged; both callbacks
     *     must hand their work to the member loop
     * @param onStartFailure called if the transfer cannot be started; it is not retried
     */
    void fetch(
            String uri,
            Fence fence,
            long stream,
            Consumer<CheckpointContents> whenFetched,
            Consumer<RuntimeException> onStartFailure) {
        cancelRestore();
        fetching = new NeededCheckpoint(fence.epoch(), stream);
        mayHaveStagedFiles = true;
        runAsync(() -> {
            try {
                catchUp.fetch(sources.of(uri, fence), stream, whenFetched);
            } catch (RuntimeException failed) {
                onStartFailure.accept(failed);
            }
        });
    }

    /**
     * Cancels the transfer unless it is the wanted one. The staged files are kept for the next
     * transfer.
     */
    void cancelUnless(@Nullable NeededCheckpoint wanted) {
        if (fetching == null || fetching.equals(wanted)) return;
        fetching = null;
        runAsync(catchUp::cancel);
    }

    /**
     * Replaces the local data, including the log, with the staged checkpoint. Blocks until that is
     * done.
     */
    void install(long stream) {
        fetching = null;
        catchUp.install(stream);
        clock.observe(storage.largestStamp());
    }

    /** Discards staged files and releases the checkpoint lease, once this member is in sync. */
    void onInSync() {
        restoreFailure = null;
        if (!mayHaveStagedFiles || fetching != null) return;
        mayHaveStagedFiles = false;
        runAsync(catchUp::discard);
    }

    CatchUpProgress progress() {
        String failure = restoreFailure;
        if (failure != null)
            return new CatchUpProgress(CatchUpProgress.Phase.FETCHING, 0, 0, failure);
        MemberRestore current = restore;
        return current == null || current.hasEnded() ? catchUp.progress() : current.progress();
    }

    private void runAsync(Runnable work) {
        executor.execute(() -> {
            try {
                work.run();
            } catch (RuntimeException failed) {
                log.atWarn().setCause(failed).log("snapshot transfer cleanup failed");
            }
        });
    }

    /** Cancels the running transfer. */
    @Override
    public void close() {
        cancelRestore();
        executor.shutdownNow();
        catchUp.close();
    }
}
