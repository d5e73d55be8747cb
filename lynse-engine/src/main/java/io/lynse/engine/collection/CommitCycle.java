package io.lynse.engine.collection;

import io.lynse.engine.memtable.View;
import io.lynse.model.Lsn;
import io.lynse.storage.dataset.CommitPin;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.lucene.index.IndexCommit;
import org.jspecify.annotations.Nullable;

/** Commits a collection in two phases while reads and writes continue. Most of the I/O happens outside the collection lock. {@link Commits} holds the state that the lock guards. */
final class CommitCycle {

    private final CollectionState state;
    private final CollectionFiles files;
    private final Commits commits;

    CommitCycle(CollectionState state, CollectionFiles files, Commits commits) {
        this.state = state;
        this.files = files;
        this.commits = commits;
    }

    /** See {@link Collection#prepareCommit}. */
    void prepare(Lsn upTo) {
        forceAhead();
        state.run(() -> {
            if (!commits.wanted(state.applied())) return;
            state.settled();
            commits.prepare(upTo.compareTo(state.applied()) > 0 ? upTo : state.applied(), state.counts());
        });
    }

    void finish() {
        state.run(commits::finish);
    }

    /** See {@link Collection#pinCommit}. */
    @Nullable CommitPin pin() {
        var taken = new AtomicReference<@Nullable CommitPin>();
        state.run(() -> {
            IndexCommit last = commits.pin();
            if (last != null) taken.set(new CommitPin(last.getGeneration(), folder -> files.list(last, folder), () -> state.run(() -> files.unpin(last))));
        });
        return taken.get();
    }

    /** See {@link Collection#foldedUpTo}. */
    Lsn foldedUpTo(Lsn upTo) {
        return state.locked(() -> commits.covered(state.failure() == null ? upTo : Lsn.NONE, state.applied()));
    }

    /** Returns the LSN of the last durable commit, or {@link Lsn#NONE} if there is none. */
    Lsn held() {
        return state.locked(commits::held);
    }

    /** Flushes and fsyncs outside the lock, so that writes do not wait for most of the commit's I/O. */
    private void forceAhead() {
        if (state.failure() != null || !state.locked(() -> commits.wanted(state.applied()))) return;
        state.folds().run();
        View written = state.latest();
        if (state.failure() != null || !written.retain()) return; // The collection failed, was closed or flushed again. The commit syncs the files itself.
        try (written) {
            files.force(written.reader());
        } catch (IOException | RuntimeException broken) {
            state.run(() -> {
                throw broken; // Ignored if the collection was closed concurrently.
            });
        }
    }
}
