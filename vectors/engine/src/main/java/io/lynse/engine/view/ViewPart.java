package io.lynse.engine.view;

import io.lynse.engine.segment.PartRows;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * One part of a view: a Lucene segment or a memtable. Rows are numbered from 0. Rows that are
 * obsolete in this view (replaced or compacted) keep their numbers but are masked. Thread-safe.
 *
 * <p>The liveness checks are meant for the few rows that a scan cannot exclude by their vectors,
 * not for every scanned row.
 */
public sealed interface ViewPart extends VectorPart permits SegmentView, MemtableView {

    /** Returns whether the row is not obsolete. It may still have a tombstone. */
    boolean isStored(int row);

    /** Returns whether the row has a tombstone. The result is undefined for an obsolete row. */
    boolean isTombstoned(int row);

    /** Returns the live rows. It may return null if all rows are live. Do not modify the result. */
    @Nullable FixedBitSet liveRows();

    /** Returns false if no row has a tombstone, so that callers can skip the per-row check. */
    boolean mayHoldTombstones();

    /** Returns false if no row has attachments, so that callers can skip the part. */
    boolean mayHoldAttachments();

    /**
     * Returns the rows that have a main vector, or null if all do. The other rows store zeros,
     * which a search must not score. The result is undefined for an obsolete row, and must not be
     * modified.
     */
    @Nullable FixedBitSet rowsWithMainVector();

    /** Returns a reader for the keys, fields, stamps and vectors of individual rows. */
    @Override
    PartRows rows();
}
