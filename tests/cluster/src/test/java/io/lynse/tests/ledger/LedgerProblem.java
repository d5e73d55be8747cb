package io.lynse.tests.ledger;

import io.lynse.model.row.RowId;

/** One violation of a guarantee. */
public record LedgerProblem(Kind kind, RowId id, String description) {

    public enum Kind {
        /**
         * A version that was acknowledged or returned by a read is missing, or an older version is
         * stored.
         */
        LOST,
        /** A version is stored although it was rejected or never sent. */
        PHANTOM,
        /** A deleted row is live again. */
        RESURRECTED,
        /** A row is stored more than once. */
        DUPLICATE,
        /** A row has a vector or fields that were never sent. */
        CORRUPT,
        /** A read missed a write that was acknowledged before the read began. */
        STALE_READ
    }

    @Override
    public String toString() {
        return kind + " " + id + " " + description;
    }
}
