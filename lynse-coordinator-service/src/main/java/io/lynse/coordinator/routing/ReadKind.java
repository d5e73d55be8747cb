package io.lynse.coordinator.routing;

import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * The properties of a read that decide which member serves it.
 *
 * @param workload the reads whose latencies are compared with this one's
 * @param approximate set if the result depends on the member's own index
 */
public record ReadKind(Workload workload, @Nullable ApproximateSearch approximate) {

    /** A hedge can double the memory of a response, so a read of more rows is a bulk read. */
    private static final int HEDGED_ROWS_MAX = 256;

    public static final ReadKind BULK = new ReadKind(Workload.BULK, null);
    public static final ReadKind EVENTS = new ReadKind(Workload.EVENTS, null);
    public static final ReadKind REMOTE_EVENTS = new ReadKind(Workload.REMOTE_EVENTS, null);

    public enum Workload {
        LOOKUP,
        SEARCH,
        /** One step of a log query. */
        EVENTS,
        /**
         * One step of a log query whose time range reaches the object store. It is never hedged,
         * because the second member would download the same blocks.
         */
        REMOTE_EVENTS,
        /** A read whose response can be large. It is never hedged. */
        BULK
    }

    /**
     * A search that an approximate index may answer.
     *
     * @param key equal for all pages of the search, on every coordinator
     */
    public record ApproximateSearch(CollectionId collection, int key) {}

    /** Returns the kind of a read by id, or of a collection's counters. */
    public static ReadKind lookup(int rows) {
        return rows <= HEDGED_ROWS_MAX ? new ReadKind(Workload.LOOKUP, null) : BULK;
    }

    /** Returns the kind of a search for this many hits that is exact on every member. */
    public static ReadKind search(long hits) {
        return hits <= HEDGED_ROWS_MAX ? new ReadKind(Workload.SEARCH, null) : BULK;
    }

    /**
     * Returns this kind for an approximate search. The key omits the filter and the number of hits,
     * because the steps of one search change them.
     */
    public ReadKind approximatedFor(CollectionId collection, float[] vector) {
        return new ReadKind(workload, new ApproximateSearch(collection, Arrays.hashCode(vector)));
    }
}
