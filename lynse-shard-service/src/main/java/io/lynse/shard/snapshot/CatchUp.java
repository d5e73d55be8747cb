package io.lynse.shard.snapshot;

import io.lynse.model.Deadline;
import io.lynse.storage.NodeCopy;
import io.lynse.storage.snapshot.CopyContents;
import io.lynse.storage.snapshot.IncomingCopy;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes {@code Effect.FetchFiles} and {@code Effect.InstallFiles}: fetches and installs a snapshot to rebuild this member. One fetch runs at a time, on its own thread, and belongs to one replication stream. A new fetch cancels the previous one and reuses the data that it staged. This class is thread-safe. */
public final class CatchUp implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CatchUp.class);

    /** How long the lease is renewed after a fetch, so that the source retains the log after the snapshot. The limit is needed because some replicas never become in sync, such as asynchronous ones. */
    private static final Duration TAKING_LOG_MAX = Duration.ofHours(1);

    private final NodeCopy storage;
    private final Duration keepEvery;
    private volatile @Nullable Running running; // written only while holding the lock
    private @Nullable Running installed; // its snapshot lease is still held

    private final class Running {
        private final long stream;
        private final IncomingCopy copy;
        private final FileFetch fetch;
        private final Thread thread;
        private final Thread keeping = Thread.ofVirtual().name("catch-up-keep").unstarted(this::keep);
        private volatile boolean fetched;

        Running(Giver giver, long stream, IncomingCopy copy, Consumer<CopyContents> whenFetched) {
            this.stream = stream;
            this.copy = copy;
            fetch = new FileFetch(copy, giver);
            thread = Thread.ofPlatform().daemon().name("lynse-catch-up").unstarted(() -> run(whenFetched));
        }

        private void run(Consumer<CopyContents> whenFetched) {
            keeping.start();
            try {
                CopyContents contents = fetch.run();
                if (contents == null) return;
                fetched = true;
                log.atInfo().addKeyValue("lsn", contents.applied()).addKeyValue("bytes", copy.bytesTotal()).log("snapshot fetched and verified");
                whenFetched.accept(contents);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            } finally {
                if (!fetched) keeping.interrupt();
            }
        }

        /** Renews the lease, including while the snapshot is verified and while this member replays the log after it. Under steady writes that log exceeds what the source retains for a follower, and the rebuild would have to start over. */
        private void keep() {
            try {
                Deadline end = null;
                while (end == null || !end.passed()) {
                    Thread.sleep(keepEvery);
                    fetch.keep();
                    if (end == null && fetched) end = Deadline.after(TAKING_LOG_MAX);
                }
            } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
            }
        }

        private void letGo() {
            keeping.interrupt();
            fetch.release();
        }

        private void end() {
            keeping.interrupt();
            fetch.cancel();
            thread.interrupt(); // a call may be blocked on the source
            joinWhateverHurries(); // two fetches must never write to the same directory
            copy.close();
        }

        private void joinWhateverHurries() {
            boolean hurried = false;
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException told) {
                    hurried = true;
                }
            }
            if (hurried) Thread.currentThread().interrupt();
        }
    }

    public CatchUp(NodeCopy storage, CatchUpSettings settings) {
        this.storage = storage;
        keepEvery = settings.patience().dividedBy(4);
    }

    /**
     * Starts fetching a snapshot. Cancels any running fetch and waits briefly for it to end.
     *
     * @param stream the replication stream that needs the snapshot
     * @param whenFetched called on another thread when the snapshot is staged and verified, but not after {@link #cancel}; it must only hand the result over, and must not call back into this class
     */
    public synchronized void fetch(Giver giver, long stream, Consumer<CopyContents> whenFetched) {
        cancel();
        if (installed != null) installed.letGo(); // the leased snapshot is older than the one needed now
        installed = null;
        running = new Running(giver, stream, storage.incoming(), whenFetched);
        running.thread.start();
        log.atInfo().addKeyValue("stream", stream).log("fetching a snapshot from another member");
    }

    /**
     * Replaces this node's copy by what was fetched, see {@link NodeCopy#install}. Waits for that.
     * @throws IllegalStateException if nothing was fetched for that stream
     */
    public synchronized void install(long stream) {
        Running now = running;
        if (now == null || now.stream != stream || !now.fetched) throw new IllegalStateException("no snapshot was fetched for stream " + stream);
        running = null;
        installed = now;
        storage.install(now.copy);
    }

    /** Cancels the fetch because the log suffices or another stream has started. The staged data is kept for a day. */
    public synchronized void cancel() {
        Running before = running;
        running = null;
        if (before != null) before.end();
    }

    /** Releases the lease and deletes the staged data once this member has caught up. Do not call it earlier: until the stream runs, only the lease makes the source retain the log after the snapshot. */
    public synchronized void discard() {
        Running now = running;
        Running held = now == null ? installed : now;
        installed = null;
        cancel();
        if (held != null) held.letGo();
        storage.incoming().discard();
    }

    public CatchUpProgress progress() {
        Running now = running;
        if (now == null) return CatchUpProgress.NONE;
        CatchUpProgress at = now.fetch.progress();
        return now.fetched ? new CatchUpProgress(CatchUpProgress.Phase.FETCHED, at.bytesDone(), at.bytesTotal(), "") : at;
    }

    @Override
    public synchronized void close() {
        cancel();
        if (installed != null) installed.keeping.interrupt();
    }
}
