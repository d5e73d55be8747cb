package io.lynse.model.collection;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/**
 * The size and the index state of the part of a collection that one shard group stores.
 *
 * @param rows the stored rows, including those with a tombstone
 * @param unindexedRows the live rows that searches scan, because no index covers them
 * @param indexProblem what prevents the index from being built or extended, or null if nothing does
 * @param lacksFieldIndexes whether a field, text or sparse index is not built or loaded yet
 */
public record CollectionPart(
        long rows,
        long tombstones,
        IndexPhase indexPhase,
        long unindexedRows,
        @Nullable String indexProblem,
        boolean lacksFieldIndexes) {

    /** How searches are served. A collection is in the first phase that any of its parts is in. */
    public enum IndexPhase {
        /** Searches are slower until the index is built, extended or loaded. */
        BUILDING,
        /** Searches scan all rows, because no index is set or the index cannot be built. */
        EXACT,
        /** Searches use the index, or there are too few rows to need one. */
        READY;

        /** Returns the name used in the public API. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Adds the report of an in-sync replica to the primary's. Each member builds its own index, and
     * the least complete one counts.
     *
     * @param replica null if the replica did not report. Its index then does not count as ready.
     */
    public CollectionPart withReplica(@Nullable CollectionPart replica) {
        if (rows == 0) return this;
        if (replica == null)
            return new CollectionPart(
                    rows,
                    tombstones,
                    IndexPhase.BUILDING,
                    unindexedRows,
                    indexProblem,
                    lacksFieldIndexes);
        return combine(
                replica,
                rows,
                tombstones,
                Math.clamp(replica.unindexedRows, unindexedRows, liveRows()));
    }

    /** Returns the total of this part and the part of another group. */
    public CollectionPart plus(CollectionPart other) {
        return combine(
                other,
                rows + other.rows,
                tombstones + other.tombstones,
                unindexedRows + other.unindexedRows);
    }

    private CollectionPart combine(
            CollectionPart other, long allRows, long allTombstones, long allUnindexedRows) {
        return new CollectionPart(
                allRows,
                allTombstones,
                indexPhase.compareTo(other.indexPhase) <= 0 ? indexPhase : other.indexPhase,
                allUnindexedRows,
                indexProblem != null ? indexProblem : other.indexProblem,
                lacksFieldIndexes || other.lacksFieldIndexes);
    }

    /** Returns whether an index is being built or has a problem. */
    public boolean isUnready() {
        return indexPhase == IndexPhase.BUILDING || indexProblem != null;
    }

    public long indexedRows() {
        return liveRows() - unindexedRows;
    }

    public long liveRows() {
        return rows - tombstones;
    }
}
