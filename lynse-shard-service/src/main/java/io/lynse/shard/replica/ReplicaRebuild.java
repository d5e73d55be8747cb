package io.lynse.shard.replica;

import io.lynse.model.HybridClock;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.MemberCore.NeededSnapshot;
import io.lynse.shard.snapshot.CatchUp;
import io.lynse.shard.snapshot.CatchUpProgress;
import io.lynse.shard.snapshot.RemoteSnapshotSources;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.snapshot.SnapshotContents;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Rebuilds a member's data from a snapshot. Starting or cancelling a transfer can read all staged
 * files or wait for the snapshot source, so these steps run in order on a dedicated thread. Only
 * the installation blocks the caller.
 *
 * <p>Except for the progress, it is confined to the driver thread.
 */
public final class ReplicaRebuild implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ReplicaRebuild.class);

    private final LocalReplica storage;
    private final CatchUp catchUp;
    private final RemoteSnapshotSources sources;
    private final HybridClock clock;
    private final ExecutorService executor =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("lynse-rebuild").factory());
    private @Nullable NeededSnapshot fetching;
    private boolean mayHaveStagedFiles = true; // a previous process may have left staged files

    /**
     * Creates the rebuilder.
     *
     * @param clock advanced past the timestamps of each installed snapshot
     */
    public ReplicaRebuild(
            LocalReplica storage,
            CatchUp catchUp,
            RemoteSnapshotSources sources,
            HybridClock clock) {
        this.storage = storage;
        this.catchUp = catchUp;
        this.sources = sources;
        this.clock = clock;
    }

    /**
     * Fetches a snapshot. Failures are retried until the transfer completes or is cancelled.
     *
     * @param whenFetched called on another thread when the snapshot is staged; both callbacks must
     *     hand their work to the driver thread
     * @param onStartFailure called if the transfer cannot be started; it is not retried
     */
    void fetch(
            String uri,
            Fence fence,
            long stream,
            Consumer<SnapshotContents> whenFetched,
            Consumer<RuntimeException> onStartFailure) {
        fetching = new NeededSnapshot(fence.epoch(), stream);
        mayHaveStagedFiles = true;
        runAsync(
                () -> {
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
    void cancelUnless(@Nullable NeededSnapshot wanted) {
        if (fetching == null || fetching.equals(wanted)) return;
        fetching = null;
        runAsync(catchUp::cancel);
    }

    /**
     * Replaces the local data, including the log, with the staged snapshot. Blocks until that is
     * done.
     */
    void install(long stream) {
        fetching = null;
        catchUp.install(stream);
        clock.observe(storage.largestStamp());
    }

    /** Discards staged files and releases the snapshot lease, once this member is in sync. */
    void onInSync() {
        if (!mayHaveStagedFiles || fetching != null) return;
        mayHaveStagedFiles = false;
        runAsync(catchUp::discard);
    }

    CatchUpProgress progress() {
        return catchUp.progress();
    }

    private void runAsync(Runnable work) {
        executor.execute(
                () -> {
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
        executor.shutdownNow();
        catchUp.close();
    }
}
