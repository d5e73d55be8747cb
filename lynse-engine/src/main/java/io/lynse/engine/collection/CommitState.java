package io.lynse.engine.collection;

import io.lynse.engine.row.RowCounts;
import io.lynse.model.cluster.Lsn;

import org.apache.lucene.index.IndexCommit;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Collections;
import java.util.List;

/**
 * Tracks the last durable commit of a collection and any two-phase commit in progress. Guarded by
 * the collection lock.
 */
final class CommitState {

    private final CollectionFiles files;
    private boolean hasCommit;
    private Lsn committed;
    private Lsn covered;
    private @Nullable Lsn prepared;
    private boolean rebuilt;

    /**
     * @param applied the collection's applied LSN when it was opened
     */
    CommitState(CollectionFiles files, Lsn applied) {
        this.files = files;
        this.hasCommit = files.initialCommit() != CommitData.NONE;
        this.committed = applied;
        this.covered = applied;
    }

    /**
     * Returns whether there are changes to commit. Returns false while a prepared commit is
     * unfinished.
     */
    boolean needsCommit(Lsn applied) {
        return prepared == null && (!hasCommit || rebuilt || applied.compareTo(committed) > 0);
    }

    /**
     * Records that a graph was built. The new files are worth committing even though the rows are
     * unchanged.
     */
    void rebuilt() {
        rebuilt = true;
    }

    /** Prepares a commit. All entries up to {@code upTo} must have been flushed to the writer. */
    void prepare(Lsn upTo, RowCounts counts) throws IOException {
        files.prepareCommit(new CommitData(upTo, counts));
        prepared = upTo;
        rebuilt = false;
    }

    void finish() throws IOException {
        if (prepared == null) return;
        files.finishCommit();
        committed = prepared;
        prepared = null;
        hasCommit = true;
    }

    /** Protects the files of the last commit from deletion. Returns null if there is no commit. */
    @Nullable IndexCommit pin() throws IOException {
        return hasCommit ? files.pin() : null;
    }

    /** Returns the LSN of the last commit, or {@link Lsn#NONE} if there is none. */
    Lsn committedLsn() {
        return hasCommit ? committed : Lsn.NONE;
    }

    /**
     * Returns the LSN up to which the committed files are complete. It can exceed the commit's LSN
     * if no later entry affected this collection. The result never decreases, because the log may
     * have been trimmed up to an earlier result.
     *
     * @param upTo an LSN up to which every entry has been applied, or {@link Lsn#NONE} if unknown
     * @param applied the last entry that affected this collection
     */
    Lsn covered(Lsn upTo, Lsn applied) {
        if (!hasCommit) return Lsn.NONE;
        boolean upToDate = prepared == null && applied.compareTo(committed) <= 0;
        covered = Collections.max(List.of(covered, committed, upToDate ? upTo : Lsn.NONE));
        return covered;
    }
}
