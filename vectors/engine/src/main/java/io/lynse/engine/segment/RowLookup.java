package io.lynse.engine.segment;

import io.lynse.engine.row.RowDocument;

import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/**
 * Finds rows in Lucene by id, ignoring the memtables. A lookup costs about a microsecond for each
 * segment whose id range includes the key. The reader must stay open during use. Not thread-safe.
 */
public final class RowLookup {

    private final List<LuceneSegment> segments;
    private final @Nullable TermsEnum[] terms;
    private final @Nullable PostingsEnum[] postings;
    private final @Nullable PartRows[] rows;
    private int segment;
    private int doc;

    public RowLookup(SegmentSet set) throws IOException {
        segments = set.segments();
        terms = new TermsEnum[segments.size()];
        postings = new PostingsEnum[segments.size()];
        rows = new PartRows[segments.size()];
        for (int i = 0; i < terms.length; i++) {
            Terms ids = segments.get(i).reader().terms(RowDocument.ID);
            if (ids != null) terms[i] = ids.iterator();
        }
    }

    /**
     * Returns whether the row is stored, with or without a tombstone. If so, the other methods
     * describe it.
     */
    public boolean find(BytesRef key) throws IOException {
        for (int i = terms.length - 1; i >= 0; i--) { // Newest segment first.
            TermsEnum termsEnum = terms[i];
            if (termsEnum == null || !termsEnum.seekExact(key)) continue;
            PostingsEnum docs = termsEnum.postings(postings[i], PostingsEnum.NONE);
            postings[i] = docs;
            for (int found = docs.nextDoc();
                    found != DocIdSetIterator.NO_MORE_DOCS;
                    found = docs.nextDoc()) {
                if (segments.get(i).isStored(found)) {
                    segment = i;
                    doc = found;
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the index of the found row's segment. */
    public int segment() {
        return segment;
    }

    public int doc() {
        return doc;
    }

    public boolean tombstoned() {
        return segments.get(segment).isTombstoned(doc);
    }

    /** Returns a row reader for the found row's segment. */
    public PartRows rows() {
        PartRows reader = rows[segment];
        if (reader == null) rows[segment] = reader = segments.get(segment).rows();
        return reader;
    }
}
