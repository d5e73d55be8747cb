package io.lynse.model;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The size and the index state of the part of a collection that one shard group stores.
 *
 * @param rows the stored rows, including those with a tombstone
 * @param indexProblem what prevents the index from being built or extended, or null if nothing does
 */
public record CollectionPart(
        long rows, long tombstones, IndexPhase indexPhase, @Nullable String indexProblem) {
    /** How searches are served. A collection is in the first phase that any of its parts is in. */
    public enum IndexPhase {
        /** Searches scan all rows until the index is ready. */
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
        return Optional.of(new CollectionPart(rows, tombstones, phase, state.group(2)));
    }

    public long liveRows() {
        return rows - tombstones;
    }
}
