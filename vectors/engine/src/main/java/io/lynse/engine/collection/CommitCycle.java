package io.lynse.engine.collection;

import io.lynse.engine.view.ReadView;
import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Commits a collection in two phases while reads and writes continue. Most of the I/O happens
 * outside the collection lock. {@link CommitState} holds the state that the lock guards.
 */
final class CommitCycle {

    private final CollectionState state;
    private final CollectionFiles files;
    private final CommitState commits;

    CommitCycle(CollectionState state, CollectionFiles files, CommitState commits) {
        this.state = state;
        this.files = files;
        this.commits = commits;
    }

    /** See {@link Collection#prepareCommit}. */
    void prepare(Lsn upTo) {
        syncAhead();
        state.run(() -> {
            if (!commits.needsCommit(state.applied())) return;
            RowTable rows = state.flushAll();
            // Opening the collection would reject such a commit as corrupt.
            assert rows == null || rows.segments().has(rows.counts()) : rows.counts();
            commits.prepare(
                    upTo.compareTo(state.applied()) > 0 ? upTo : state.applied(), state.counts());
        });
    }

    void finish() {
        state.run(commits::finish);
    }

    boolean hasReplacedSegments() {
        return state.failure() == null && state.withLock(commits::hasReplacedSegments);
    }

    /** See {@link Collection#pinCommit}. */
    @Nullable LastCommit pin() {
        var pinned = new AtomicReference<@Nullable LastCommit>();
        state.run(() -> pinned.set(commits.pin()));
        return pinned.get();
    }

    /** See {@link Collection#isCommitted}. */
    boolean isCommitted() {
        return state.withLock(() ->
                state.isOpen()
                        && commits.hasAllRows(state.applied())
                        && !commits.hasReplacedSegments());
    }

    /** See {@link Collection#viewOfCommit}. */
    @Nullable ReadView viewOf(long generation) {
        var view = new AtomicReference<@Nullable ReadView>();
        state.run(() -> {
            if (commits.hasAllRows(state.applied()) && files.generation() == generation)
                view.set(state.view());
        });
        return view.get();
    }

    /** See {@link Collection#flushedUpTo}. */
    Lsn flushedUpTo(Lsn upTo) {
        return state.withLock(
                () -> commits.covered(state.failure() == null ? upTo : Lsn.NONE, state.applied()));
    }

    /** Returns the LSN of the last durable commit, or {@link Lsn#NONE} if there is none. */
    Lsn committedLsn() {
        return state.withLock(commits::committedLsn);
    }

    /**
     * Flushes and fsyncs outside the lock, so that writes do not wait for most of the commit's I/O.
     */
    private void syncAhead() {
        if (state.failure() != null
                || !state.withLock(() -> commits.needsCommit(state.applied()))) {
            return;
        }
        state.flushCycle().run();
        ReadView written = state.latest();
        // The collection failed, was closed or flushed again. The commit syncs the files itself.
        if (state.failure() != null || !written.retain()) return;
        try (written) {
            files.sync(written.reader());
        } catch (IOException | RuntimeException cause) {
            state.run(() -> {
                throw cause; // Ignored if the collection was closed concurrently.
            });
        }
    }
}
