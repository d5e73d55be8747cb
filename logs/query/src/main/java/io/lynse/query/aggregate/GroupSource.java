package io.lynse.query.aggregate;

import org.jspecify.annotations.Nullable;

/**
 * The merged groups of an aggregation that the shards compute. No read includes events that were
 * written after the first read. Not thread-safe.
 */
public interface GroupSource {
    /** Consecutive tables of groups. Only the last returned table has its memory reserved. */
    interface Pages extends AutoCloseable {
        /** Returns null after the last page. Blocks. */
        @Nullable GroupTable next();

        @Override
        void close();
    }

    /** Returns all groups as one page, or null if a node lacks the memory. Must be called first. */
    @Nullable Pages tryReadAll();

    /**
     * Reads the groups of the events between two inclusive times. Each page costs a scan.
     *
     * @param leadingKey as in {@link GroupPage}
     * @param bytesMax the size of a page if the nodes have enough free memory
     */
    Pages readPages(int leadingKey, long bytesMax, long minTimeNanos, long maxTimeNanos);
}
