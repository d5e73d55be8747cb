package io.lynse.engine.codeindex;

import io.lynse.engine.cache.SegmentIndexKey;

import org.apache.lucene.util.Accountable;

/** Identifies an index that {@link CodeIndexer} maintains for each segment. */
public interface VectorIndexKey<T extends Accountable> extends SegmentIndexKey<T> {

    IndexedVectors vectors();

    /** Returns the number of vectors below which a segment gets no index. */
    int rowsMin();

    /** Returns the number of vectors in an index that this key built. */
    int rows(T index);
}
