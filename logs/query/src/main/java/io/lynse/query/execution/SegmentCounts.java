package io.lynse.query.execution;

import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryUse;
import io.lynse.query.aggregate.Aggregation.CountedFields;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.source.SegmentKey;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Keeps, for each segment, the number of events with each value of some fields. The first count by
 * these fields reads their columns. Later counts read no chunk of the segment, whatever their time
 * range, and also while the stream receives events. It keeps the counts of LogQL queries in the
 * same way. Thread-safe.
 */
final class SegmentCounts {
    /** With more groups, merging the counts is about as slow as reading the columns. */
    static final int GROUPS_MAX = 2048;

    /** Replaces the counts of a segment that has too many groups. */
    static final byte[] TOO_MANY = {};

    /** Identifies some events of a segment, and what is counted in them. */
    sealed interface Key {
        long heapBytes();
    }

    /** All events of a segment. */
    record FieldsKey(SegmentKey segment, CountedFields fields) implements Key {
        @Override
        public long heapBytes() {
            return QueryBudget.sizeOf(fields.keys());
        }
    }

    /**
     * @param chunks the first sequence number of each counted chunk
     */
    record QueryKey(SegmentKey segment, List<Long> chunks, CountingQuery query) implements Key {
        @Override
        public long heapBytes() {
            return QueryBudget.sizeOf(chunks) + QueryBudget.sizeOf(query.text());
        }
    }

    private final LruCache<Key, byte[]> tables;

    SegmentCounts() {
        tables = new LruCache<>(MemoryUse.SEGMENT_COUNT_CACHE);
    }

    /** Returns an encoded group table, {@link #TOO_MANY}, or null if the counts are not cached. */
    byte @Nullable [] get(Key key) {
        return tables.get(key);
    }

    void put(Key key, byte[] table) {
        tables.offer(key, table, table.length + key.heapBytes());
    }
}
