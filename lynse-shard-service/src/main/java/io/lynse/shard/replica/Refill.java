package io.lynse.shard.replica;

import io.lynse.model.HybridClock;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.MemberCore.FilesWanted;
import io.lynse.shard.snapshot.CatchUp;
import io.lynse.shard.snapshot.CatchUpProgress;
import io.lynse.shard.snapshot.Givers;
import io.lynse.storage.NodeCopy;
import io.lynse.storage.snapshot.CopyContents;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a member's data from a snapshot. Starting or cancelling a transfer can read all staged files or wait for the snapshot source, so these steps run in order on a dedicated thread. Only the installation blocks the caller.
 * <p>Except for the progress, it is confined to the driver thread.
 */
public final class Refill implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Refill.class);

    private final NodeCopy storage;
    private final CatchUp catchUp;
    private final Givers givers;
    private final HybridClock clock;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("lynse-refill").factory());
    private @Nullable FilesWanted fetching;
    private boolean leftovers = true; // a previous process may have left staged files

    /**
     * Creates the rebuilder.
     *
     * @param clock advanced past the timestamps of each installed snapshot
     */
    public Refill(NodeCopy storage, CatchUp catchUp, Givers givers, HybridClock clock) {
        this.storage = storage;
        this.catchUp = catchUp;
        this.givers = givers;
        this.clock = clock;
    }

    /**
     * Fetches a snapshot. Failures are retried until the transfer completes or is cancelled.
     *
     * @param whenFetched called on another thread when the snapshot is staged; both callbacks must hand their work to the driver thread
     * @param cannot called if the transfer cannot be started; it is not retried
     */
    void fetch(String uri, Fence fence, long stream, Consumer<CopyContents> whenFetched, Consumer<RuntimeException> cannot) {
        fetching = new FilesWanted(fence.epoch(), stream);
        leftovers = true;
        later(() -> {
            try {
                catchUp.fetch(givers.of(uri, fence), stream, whenFetched);
            } catch (RuntimeException failed) {
                cannot.accept(failed);
            }
        });
    }

    /** Cancels the transfer unless it is the wanted one. The staged files are kept for the next transfer. */
    void keepOnly(@Nullable FilesWanted wanted) {
        if (fetching == null || fetching.equals(wanted)) return;
        fetching = null;
        later(catchUp::cancel);
    }

    /** Replaces the local data, including the log, with the staged snapshot. Blocks until that is done. */
    void install(long stream) {
        fetching = null;
        catchUp.install(stream);
        clock.observe(storage.largestStamp());
    }

    /** Discards staged files and releases the snapshot lease, once this member is in sync. */
    void level() {
        if (!leftovers || fetching != null) return;
        leftovers = false;
        later(catchUp::discard);
    }

    CatchUpProgress progress() {
        return catchUp.progress();
    }

    private void later(Runnable work) {
        thread.execute(() -> {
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
        thread.shutdownNow();
        catchUp.close();
    }
}
