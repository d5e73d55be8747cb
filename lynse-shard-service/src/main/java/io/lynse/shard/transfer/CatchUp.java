package io.lynse.shard.transfer;

import io.lynse.model.request.Deadline;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointReceiver;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Executes {@code Effect.FetchFiles} and {@code Effect.InstallFiles}: fetches and installs a
 * checkpoint to rebuild this member. One fetch runs at a time, on its own thread, and belongs to
 * one replication stream. A new fetch cancels the previous one and reuses the data that it staged.
 * This class is thread-safe.
 */
public final class CatchUp implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CatchUp.class);

    /**
     * How long the lease is renewed after a fetch, so that the source retains the log after the
     * checkpoint. The limit is needed because some replicas never become in sync, such as
     * asynchronous ones.
     */
    private static final Duration LOG_CATCH_UP_MAX = Duration.ofHours(1);

    private final LocalReplica storage;
    private final Duration renewInterval;
    private volatile @Nullable Transfer running; // written only while holding the lock
    private @Nullable Transfer installed; // its checkpoint lease is still held

    private final class Transfer {
        private final long stream;
        private final CheckpointReceiver receiver;
        private final CheckpointFetch fetch;
        private final Thread thread;
        private final Thread renewer =
                Thread.ofVirtual().name("snapshot-lease-renewer").unstarted(this::renewLease);
        private volatile boolean fetched;

        Transfer(
                RemoteCheckpointSource source,
                long stream,
                CheckpointReceiver receiver,
                Consumer<CheckpointContents> onFetched) {
            this.stream = stream;
            this.receiver = receiver;
            fetch = new CheckpointFetch(receiver, source);
            thread =
                    Thread.ofPlatform()
                            .daemon()
                            .name("lynse-catch-up")
                            .unstarted(() -> run(onFetched));
        }

        private void run(Consumer<CheckpointContents> onFetched) {
            renewer.start();
            try {
                CheckpointContents contents = fetch.run();
                if (contents == null) return;
                fetched = true;
                log.atInfo()
                        .addKeyValue("lsn", contents.applied())
                        .addKeyValue("bytes", receiver.bytesTotal())
                        .log("snapshot fetched and verified");
                onFetched.accept(contents);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            } finally {
                if (!fetched) renewer.interrupt();
            }
        }

        /**
         * Renews the lease, including while the checkpoint is verified and while this member
         * replays the log after it. Under steady writes that log exceeds what the source retains
         * for a follower, and the rebuild would have to start over.
         */
        private void renewLease() {
            try {
                Deadline end = null;
                while (end == null || !end.passed()) {
                    Thread.sleep(renewInterval);
                    fetch.renewLease();
                    if (end == null && fetched) end = Deadline.after(LOG_CATCH_UP_MAX);
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }

        private void releaseLease() {
            renewer.interrupt();
            fetch.releaseLease();
        }

        private void cancelAndWait() {
            renewer.interrupt();
            fetch.cancel();
            thread.interrupt(); // a call may be blocked on the source
            joinUninterruptibly(); // two fetches must never write to the same directory
            receiver.close();
        }

        private void joinUninterruptibly() {
            boolean wasInterrupted = false;
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException interrupted) {
                    wasInterrupted = true;
                }
            }
            if (wasInterrupted) Thread.currentThread().interrupt();
        }
    }

    public CatchUp(LocalReplica storage, CatchUpSettings settings) {
        this.storage = storage;
        renewInterval = settings.leaseTimeout().dividedBy(4);
    }

    /**
     * Starts fetching a checkpoint. Cancels any running fetch and waits briefly for it to end.
     *
     * @param stream the replication stream that needs the checkpoint
     * @param onFetched called on another thread when the checkpoint is staged and verified, but not
     *     after {@link #cancel}; it must only hand the result over, and must not call back into
     *     this class
     */
    public synchronized void fetch(
            RemoteCheckpointSource source, long stream, Consumer<CheckpointContents> onFetched) {
        cancel();
        // The leased checkpoint is older than the one needed now.
        if (installed != null) installed.releaseLease();
        installed = null;
        running = new Transfer(source, stream, storage.checkpointReceiver(), onFetched);
        running.thread.start();
        log.atInfo().addKeyValue("stream", stream).log("fetching a snapshot from another member");
    }

    /**
     * Replaces this node's data with the fetched checkpoint, and blocks until that is done. See
     * {@link LocalReplica#install}.
     *
     * @throws IllegalStateException if no checkpoint was fetched for that stream
     */
    public synchronized void install(long stream) {
        Transfer current = running;
        if (current == null || current.stream != stream || !current.fetched) {
            throw new IllegalStateException("no snapshot was fetched for stream " + stream);
        }
        running = null;
        installed = current;
        storage.install(current.receiver);
    }

    /**
     * Cancels the fetch because the log suffices or another stream has started. The staged data is
     * kept for a day.
     */
    public synchronized void cancel() {
        Transfer before = running;
        running = null;
        if (before != null) before.cancelAndWait();
    }

    /**
     * Releases the lease and deletes the staged data once this member has caught up. Do not call it
     * earlier: until the stream runs, only the lease makes the source retain the log after the
     * checkpoint.
     */
    public synchronized void discard() {
        Transfer current = running;
        Transfer leaseHolder = current == null ? installed : current;
        installed = null;
        cancel();
        if (leaseHolder != null) leaseHolder.releaseLease();
        storage.checkpointReceiver().discard();
    }

    public CatchUpProgress progress() {
        Transfer current = running;
        if (current == null) return CatchUpProgress.NONE;
        CatchUpProgress fetchProgress = current.fetch.progress();
        return current.fetched
                ? new CatchUpProgress(
                        CatchUpProgress.Phase.FETCHED,
                        fetchProgress.bytesDone(),
                        fetchProgress.bytesTotal(),
                        "")
                : fetchProgress;
    }

    @Override
    public synchronized void close() {
        cancel();
        if (installed != null) installed.renewer.interrupt();
    }
}
