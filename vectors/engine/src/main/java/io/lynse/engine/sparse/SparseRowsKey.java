package io.lynse.engine.sparse;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.cache.SegmentIndexKey;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;

import org.apache.lucene.util.FixedBitSet;

import java.io.IOException;

/** Identifies the set of a segment's rows that have a sparse vector. */
record SparseRowsKey(SparseField field) implements SegmentIndexKey<FixedBitSet> {

    private static final int ROWS_PER_CANCEL_CHECK = 1_024;

    @Override
    public FixedBitSet build(SegmentView segment, BuildMemory memory) throws IOException {
        memory.reserve((long) Long.BYTES * FixedBitSet.bits2words(segment.size()));
        var found = new FixedBitSet(segment.size());
        PartRows rows = segment.rows();
        for (int row = 0; row < segment.size(); row++) {
            if (row % ROWS_PER_CANCEL_CHECK == 0) memory.reserve(0);
            if (field.of(rows.attachments(row)).size() > 0) found.set(row);
        }
        return found;
    }
}
