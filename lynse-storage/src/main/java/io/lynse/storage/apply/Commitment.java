package io.lynse.storage.apply;

import io.lynse.model.Lsn;
import io.lynse.storage.directory.DamagedCopyException;
import io.lynse.storage.directory.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Tracks the committed LSN under the current {@link CommitRule}. A committed entry stays committed, and only committed entries are applied. Guarded by the lock of the {@link ApplyThread}. Methods that access the file are called only on that thread. */
public final class Commitment implements AutoCloseable {

    public static final String MARK = "committed";

    private final Path file;
    private @Nullable CommitMark mark; // Null if every durable entry counts as committed.
    private Lsn durable;
    private Lsn told;
    private Lsn stopAt = Lsn.NONE;

    private Commitment(Path file, @Nullable CommitMark mark, Lsn durable, Lsn told) {
        this.file = file;
        this.mark = mark;
        this.durable = durable;
        this.told = told;
    }

    /**
     * @param applied the catalog's LSN, which is known to be committed
     * @param durable the last LSN of the log
     * @throws DamagedCopyException if committed entries are missing from the log
     */
    public static Commitment open(DataDirectory directory, Lsn applied, Lsn durable) {
        Path file = directory.resolve(MARK);
        if (!CommitMark.exists(file)) return new Commitment(file, null, durable, durable);
        CommitMark mark = CommitMark.open(file);
        if (mark.committed().compareTo(durable) > 0) {
            mark.close();
            throw new DamagedCopyException("the log ends at LSN " + durable + ", but entries up to LSN " + mark.committed() + " are committed: log files are missing");
        }
        return new Commitment(file, mark, durable, mark.committed().compareTo(applied) > 0 ? mark.committed() : applied);
    }

    /**
     * Lowers the stored commit LSN of a directory that is not in use to the end of its log.
     *
     * @return the last entry that is known to be committed
     */
    public static Lsn limit(DataDirectory directory, Lsn last) {
        Path file = directory.resolve(MARK);
        if (!CommitMark.exists(file)) return last;
        Lsn committed;
        try (CommitMark mark = CommitMark.open(file)) {
            committed = mark.committed();
        }
        if (committed.compareTo(last) <= 0) return committed;
        CommitMark.create(file, last).close();
        return last;
    }

    CommitRule rule() {
        return mark == null ? new CommitRule.WhenDurable() : new CommitRule.WhenTold();
    }

    /** Returns the last entry that may be applied. */
    public Lsn committed() {
        return mark == null || durable.compareTo(told) < 0 ? durable : told;
    }

    /** Returns the last entry that is known to be committed, even if it is not locally durable yet. It is never truncated. */
    Lsn settled() {
        return mark == null ? durable : told;
    }

    void durable(Lsn upTo) {
        if (upTo.compareTo(durable) > 0) durable = upTo;
    }

    /** Records the commit LSN reported by replication. It has an effect only under {@link CommitRule.WhenTold}. */
    void told(Lsn upTo) {
        if (upTo.compareTo(told) > 0) told = upTo;
    }

    void truncated(Lsn from) {
        if (from.compareTo(durable) <= 0) durable = new Lsn(from.value() - 1);
    }

    /** Records that nothing will be appended after this entry. */
    void stopAt(Lsn last) {
        stopAt = last;
    }

    /** Returns whether no further entry can become committed without input from replication. */
    boolean isComplete() {
        return mark != null || durable.compareTo(stopAt) >= 0;
    }

    /** Stores the commit LSN. Call before applying the entries up to it. */
    void persist(Lsn committed) throws IOException {
        if (mark != null) mark.advance(committed);
    }

    /** Durably changes the commit rule. Before a change to {@link CommitRule.WhenTold}, every entry in the log must be durable and committed. */
    void become(CommitRule rule) {
        if (rule.equals(rule())) return;
        switch (rule) {
            case CommitRule.WhenTold _ -> {
                mark = CommitMark.create(file, durable);
                told = durable;
            }
            case CommitRule.WhenDurable _ -> {
                close();
                CommitMark.delete(file);
            }
        }
    }

    @Override
    public void close() {
        if (mark != null) mark.close();
        mark = null;
    }
}
