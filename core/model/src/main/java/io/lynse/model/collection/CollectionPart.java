package io.lynse.model.collection;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    /** The detail of a node's report that sets {@link #lacksFieldIndexes}. */
    public static final String LACKS_FIELD_INDEXES = ", field indexes are incomplete";

    /** Creates a part that has all its field indexes. */
    public CollectionPart(
            long rows,
            long tombstones,
            IndexPhase indexPhase,
            long unindexedRows,
            @Nullable String indexProblem) {
        this(rows, tombstones, indexPhase, unindexedRows, indexProblem, false);
    }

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

    private static final Pattern INDEX_STATE =
            Pattern.compile("(exact|building|ready)(?:, [^:]*)?(?:: (.*))?", Pattern.DOTALL);
    private static final Pattern SCANNED_ROWS = Pattern.compile("building, scanning (\\d+) rows");
    private static final Pattern INDEXED_ROWS = Pattern.compile("ready, (\\d+) of (\\d+) rows");

    /**
     * Interprets a node's report. Every released node describes its index in the same form.
     *
     * @param indexState {@code PHASE[, DETAILS][: PROBLEM]}, or the reason why the collection is
     *     unavailable
     * @return empty if the collection is unavailable on the node
     */
    public static Optional<CollectionPart> of(long rows, long tombstones, String indexState) {
        Matcher state = INDEX_STATE.matcher(indexState);
        if (!state.matches()) return Optional.empty();
        IndexPhase phase = IndexPhase.valueOf(state.group(1).toUpperCase(Locale.ROOT));
        long unindexed = Math.min(rows - tombstones, parseUnindexedRows(indexState));
        boolean lacksFieldIndexes =
                phase == IndexPhase.BUILDING && indexState.contains(LACKS_FIELD_INDEXES);
        return Optional.of(
                new CollectionPart(
                        rows, tombstones, phase, unindexed, state.group(2), lacksFieldIndexes));
    }

    private static long parseUnindexedRows(String indexState) {
        Matcher scanned = SCANNED_ROWS.matcher(indexState);
        if (scanned.lookingAt()) return Long.parseLong(scanned.group(1));
        Matcher indexed = INDEXED_ROWS.matcher(indexState);
        return indexed.lookingAt()
                ? Long.parseLong(indexed.group(2)) - Long.parseLong(indexed.group(1))
                : Long.MAX_VALUE;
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

    public long indexedRows() {
        return liveRows() - unindexedRows;
    }

    public long liveRows() {
        return rows - tombstones;
    }
}
