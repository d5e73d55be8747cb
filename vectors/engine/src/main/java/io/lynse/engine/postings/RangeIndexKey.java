package io.lynse.engine.postings;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.cache.SegmentIndexKey;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.ViewPart;

import org.apache.lucene.util.Accountable;

import java.io.IOException;

/** Identifies an index that can cover a segment, or a range of the rows of a memtable. */
public interface RangeIndexKey<T extends Accountable> extends SegmentIndexKey<T> {
    /** Indexes the rows from {@code from} up to {@code to}, including those that are not live. */
    T build(ViewPart part, int from, int to, BuildMemory memory) throws IOException;

    @Override
    default T build(SegmentView segment, BuildMemory memory) throws IOException {
        return build(segment, 0, segment.size(), memory);
    }
}
