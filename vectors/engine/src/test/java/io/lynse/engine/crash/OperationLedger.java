package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Collects the reports of all incarnations for one directory: which operations were submitted,
 * which were acknowledged, and where the recovered log ended.
 */
final class OperationLedger {

    // Excludes the current incarnation, which history() adds.
    private History history = History.NONE;
    private int incarnation;
    private long begun;
    private long acknowledged;
    private long inDoubt;
    private long inDoubtKept;

    /** Returns all submitted operations. The recovered state must be a prefix of them. */
    History history() {
        return begun > history.last() ? history.append(incarnation, begun) : history;
    }

    synchronized void opened(long lsn, int newIncarnation) {
        assertThat(lsn)
                .as(
                        "the recovered log ends between the last acknowledged and the last"
                                + " submitted LSN")
                .isBetween(acknowledged, Math.max(begun, history.last()));
        inDoubt += begun - acknowledged;
        inDoubtKept += lsn - acknowledged;
        history = history().upTo(lsn);
        incarnation = newIncarnation;
        begun = lsn;
        acknowledged = lsn; // An entry that was recovered once must never be lost later.
    }

    synchronized void begun(long lsn) {
        begun = Math.max(begun, lsn);
    }

    synchronized void acknowledged(long lsn) {
        acknowledged = Math.max(acknowledged, lsn);
    }

    long last() {
        return history.last();
    }

    long inDoubt() {
        return inDoubt;
    }

    long inDoubtKept() {
        return inDoubtKept;
    }
}
