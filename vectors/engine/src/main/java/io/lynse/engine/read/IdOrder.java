package io.lynse.engine.read;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.row.RowKey;
import io.lynse.memory.RequestMemory;
import io.lynse.model.page.WholeRowRequest;

import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects the first live rows of a view in id order. Not thread-safe.
 *
 * <p>The id terms of a segment are sorted, so a page costs one seek in each segment, plus the rows
 * that compete for the page. Memtables are scanned.
 */
final class IdOrder {

    /** The place of a row in a view. */
    record Location(int part, int row) {}

    private final FilteredRows matching;
    private final BytesRef from;
    private final int limit;
    private final RequestMemory memory;
    private final RowPacer pacer = new RowPacer();

    private final TreeMap<BytesRef, Location> page = new TreeMap<>();

    private IdOrder(FilteredRows matching, WholeRowRequest.Scan scan, RequestMemory memory) {
        this.matching = matching;
        this.from = scan.from() == null ? new BytesRef() : RowKey.of(scan.from());
        this.limit = scan.limit();
        this.memory = memory;
    }

    /** Returns the selected rows by their {@link RowKey}. */
    static SortedMap<BytesRef, Location> select(
            FilteredRows matching, WholeRowRequest.Scan scan, RequestMemory memory)
            throws IOException {
        var order = new IdOrder(matching, scan, memory);
        List<ViewPart> parts = matching.view().parts();
        for (int p = 0; p < parts.size() && scan.limit() > 0; p++) {
            if (!(parts.get(p) instanceof SegmentView segment && order.walkTerms(p, segment))) {
                order.scanRows(p, parts.get(p));
            }
        }
        return order.page;
    }

    /**
     * Offers the rows of a segment in id order, until one is too late for the page.
     *
     * @return false if the walk was abandoned, because it had skipped more ids than the filter
     *     selects. Scanning the selected rows is then cheaper.
     */
    private boolean walkTerms(int part, SegmentView segment) throws IOException {
        FixedBitSet selected = matching.selected(part);
        int skipsLeft = selected == null ? Integer.MAX_VALUE : selected.cardinality();
        Terms ids = segment.reader().terms(RowDocument.ID);
        if (ids == null || skipsLeft == 0) return true;
        TermsEnum terms = ids.iterator();
        if (terms.seekCeil(from) == TermsEnum.SeekStatus.END) return true;
        PostingsEnum docs = null;
        for (BytesRef key = terms.term(); key != null && admits(key); key = terms.next()) {
            pacer.visit();
            docs = terms.postings(docs, PostingsEnum.NONE);
            while (docs.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                int row = docs.docID();
                if (selected != null && !selected.get(row)) {
                    if (--skipsLeft == 0) return false;
                } else if (segment.isLive(row)) {
                    offer(key, part, row);
                }
            }
        }
        return true;
    }

    private void scanRows(int partIndex, ViewPart part) throws IOException {
        FixedBitSet selected = matching.selected(partIndex);
        DocIdSetIterator candidates =
                selected == null
                        ? DocIdSetIterator.all(part.size())
                        : new BitSetIterator(selected, 0);
        PartRows rows = part.rows();
        while (candidates.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            int row = candidates.docID();
            if (!part.isLive(row)) continue;
            pacer.visit();
            BytesRef key = rows.key(row);
            if (key.compareTo(from) >= 0 && admits(key)) offer(key, partIndex, row);
        }
    }

    private boolean admits(BytesRef key) {
        return page.size() < limit || key.compareTo(page.lastKey()) < 0;
    }

    private void offer(BytesRef key, int part, int row) {
        // A scan repeats the rows of an abandoned walk.
        if (page.putIfAbsent(BytesRef.deepCopyOf(key), new Location(part, row)) != null) return;
        memory.countHeap(RowReader.ROW_BYTES + key.length);
        if (page.size() > limit) {
            memory.uncountHeap(RowReader.ROW_BYTES + page.pollLastEntry().getKey().length);
        }
    }
}
