package io.lynse.engine.collection;

import io.lynse.engine.row.RowDocument;
import io.lynse.engine.segment.LuceneSegment;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.segment.SegmentSet;

import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.Term;

import java.io.IOException;
import java.util.ArrayList;

/**
 * Removes tombstoned rows. Later views do not contain them, and Lucene reclaims their space when it
 * merges the segments and the next checkpoint commits the result.
 */
final class Compaction {

    private static final int DELETE_BATCH_SIZE = 10_000;

    private Compaction() {}

    /**
     * Deletes all tombstoned rows from the index.
     *
     * @param segments the segments, which must contain every applied entry
     * @return the number of rows removed
     */
    static long deleteTombstoned(IndexWriter writer, SegmentSet segments) throws IOException {
        long removed = 0;
        var terms = new ArrayList<Term>();
        for (LuceneSegment segment : segments.segments()) {
            if (segment.tombstoneCount() == 0) continue;
            PartRows rows = segment.rows();
            for (int doc = 0; doc < segment.size(); doc++) {
                if (!segment.isTombstoned(doc)) continue;
                terms.add(RowDocument.term(rows.key(doc)));
                removed++;
                if (terms.size() == DELETE_BATCH_SIZE) deleteBatch(writer, terms);
            }
        }
        deleteBatch(writer, terms);
        return removed;
    }

    private static void deleteBatch(IndexWriter writer, ArrayList<Term> terms) throws IOException {
        if (!terms.isEmpty()) writer.deleteDocuments(terms.toArray(Term[]::new));
        terms.clear();
    }
}
