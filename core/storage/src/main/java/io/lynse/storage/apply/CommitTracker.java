package io.lynse.storage.apply;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.directory.CorruptReplicaException;
import io.lynse.storage.directory.DataDirectory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Tracks the committed LSN under the current {@link CommitRule}. A committed entry stays committed,
 * and only committed entries are applied. Guarded by the lock of the {@link ApplyThread}. Methods
 * that access the file are called only on that thread.
 */
public final class CommitTracker implements AutoCloseable {

    public static final String FILE_NAME = "committed";

    private final Path file;
    private @Nullable CommitLsnFile lsnFile; // Null if every durable entry counts as committed.
    private Lsn durable;
    private Lsn reportedCommit;
    private Lsn stopAt = Lsn.NONE;

    private CommitTracker(
            Path file, @Nullable CommitLsnFile lsnFile, Lsn durable, Lsn reportedCommit) {
        this.file = file;
        this.lsnFile = lsnFile;
        this.durable = durable;
        this.reportedCommit = reportedCommit;
    }

    /**
     * @param applied the catalog's LSN, which is known to be committed
     * @param durable the last LSN of the log
     * @throws CorruptReplicaException if committed entries are missing from the log
     */
    public static CommitTracker open(DataDirectory directory, Lsn applied, Lsn durable) {
        Path file = directory.resolve(FILE_NAME);
        if (!CommitLsnFile.exists(file)) return new CommitTracker(file, null, durable, durable);
        CommitLsnFile lsnFile = CommitLsnFile.open(file);
        if (lsnFile.committed().compareTo(durable) > 0) {
            lsnFile.close();
            throw new CorruptReplicaException(
                    "the log ends at LSN "
                            + durable
                            + ", but entries up to LSN "
                            + lsnFile.committed()
                            + " are committed: log files are missing");
        }
        return new CommitTracker(
                file,
                lsnFile,
                durable,
                lsnFile.committed().compareTo(applied) > 0 ? lsnFile.committed() : applied);
    }

    /**
     * Lowers the stored commit LSN of a directory that is not in use to the end of its log.
     *
     * @return the last entry that is known to be committed
     */
    public static Lsn clampToLogEnd(DataDirectory directory, Lsn last) {
        Path file = directory.resolve(FILE_NAME);
        if (!CommitLsnFile.exists(file)) return last;
        Lsn committed;
        try (CommitLsnFile lsnFile = CommitLsnFile.open(file)) {
            committed = lsnFile.committed();
        }
        if (committed.compareTo(last) <= 0) return committed;
        CommitLsnFile.create(file, last).close();
        return last;
    }

    CommitRule rule() {
        return lsnFile == null ? new CommitRule.WhenDurable() : new CommitRule.WhenReplicated();
    }

    /** Returns the last entry that may be applied. */
    public Lsn committed() {
        return lsnFile == null || durable.compareTo(reportedCommit) < 0 ? durable : reportedCommit;
    }

    /**
     * Returns the last entry that is known to be committed, even if it is not locally durable yet.
     * It is never truncated.
     */
    Lsn knownCommitted() {
        return lsnFile == null ? durable : reportedCommit;
    }

    void durable(Lsn upTo) {
        if (upTo.compareTo(durable) > 0) durable = upTo;
    }

    /**
     * Records the commit LSN reported by replication. It has an effect only under {@link
     * CommitRule.WhenReplicated}.
     */
    void reportedCommit(Lsn upTo) {
        if (upTo.compareTo(reportedCommit) > 0) reportedCommit = upTo;
    }

    void onTruncate(Lsn from) {
        assert from.compareTo(committed()) > 0 : "truncating the committed LSN " + from;
        if (from.compareTo(durable) <= 0) durable = new Lsn(from.value() - 1);
    }

    /** Records that nothing will be appended after this entry. */
    void stopAt(Lsn last) {
        stopAt = last;
    }

    /** Returns whether no further entry can become committed without input from replication. */
    boolean isComplete() {
        return lsnFile != null || durable.compareTo(stopAt) >= 0;
    }

    /** Stores the commit LSN. Call before applying the entries up to it. */
    void persist(Lsn committed) throws IOException {
        if (lsnFile != null) lsnFile.advance(committed);
    }

    /**
     * Durably changes the commit rule. Before a change to {@link CommitRule.WhenReplicated}, every
     * entry in the log must be durable and committed.
     */
    void changeRule(CommitRule rule) {
        if (rule.equals(rule())) return;
        switch (rule) {
            case CommitRule.WhenReplicated _ -> {
                lsnFile = CommitLsnFile.create(file, durable);
                reportedCommit = durable;
            }
            case CommitRule.WhenDurable _ -> {
                close();
                CommitLsnFile.delete(file);
            }
        }
    }

    @Override
    public void close() {
        if (lsnFile != null) lsnFile.close();
        lsnFile = null;
    }
}
