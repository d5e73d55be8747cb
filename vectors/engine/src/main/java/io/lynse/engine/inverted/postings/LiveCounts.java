package io.lynse.engine.inverted.postings;

import org.apache.lucene.util.FixedBitSet;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/**
 * The document frequencies of a segment's index for one set of live rows. Thread-safe.
 *
 * <p>Each write creates a new set, and counting a frequent term reads a posting for most rows. The
 * successive instances of an index therefore share a log of the rows that differ between their
 * sets, and the latest count of each frequent term. A query corrects that count by looking up the
 * logged rows, so its cost does not depend on earlier deletions. The log follows the order of the
 * queries: a query on an old view logs the reverse changes. A full log is discarded with its
 * counts.
 */
final class LiveCounts {
    /** Shorter posting lists are read for each query, which bounds the number of stored counts. */
    private static final int STORED_POSTINGS_MIN = 512;

    /** A file with so few terms stores all counts, because a facet reads every term. */
    private static final int FEW_TERMS_MAX = 1_024;

    private record Count(int rows, int logPosition) {}

    private final int size;
    private final FixedBitSet live;
    private final CountedRows recount;
    private final Map<Integer, Count> counts;

    /** Holds a row that became live as its number, and any other row as its complement. */
    private final int[] log;

    private final int logPosition;

    LiveCounts(int size, FixedBitSet live) {
        this(
                size,
                live,
                new ConcurrentHashMap<>(),
                new int[size / CountedRows.POSTINGS_PER_PROBE],
                0);
    }

    private LiveCounts(
            int size, FixedBitSet live, Map<Integer, Count> counts, int[] log, int logPosition) {
        this.size = size;
        this.live = live;
        this.counts = counts;
        this.log = log;
        this.logPosition = logPosition;
        recount = new CountedRows(size, live);
    }

    /** Returns the counts for another set. This must be the latest instance of its index. */
    @SuppressWarnings("ReferenceEquality") // The queries of one view share their set.
    LiveCounts next(FixedBitSet nextLive) {
        if (nextLive == live) return this;
        int[] changed = CountedRows.difference(live, nextLive, log.length - logPosition);
        if (changed == null) return new LiveCounts(size, nextLive);
        int position = logPosition;
        for (int row : changed) log[position++] = nextLive.get(row) ? row : ~row;
        return new LiveCounts(size, nextLive, counts, log, position);
    }

    /** See {@link TermCounter#count}. Each request passes its own reader of the index. */
    int count(InvertedIndex index, int term, IntConsumer work) {
        int postings = index.count(term);
        boolean isStored =
                postings >= STORED_POSTINGS_MIN
                        || (index instanceof IndexFile && index.termCount() <= FEW_TERMS_MAX);
        if (!isStored || postings == index.size()) return recount.count(index, term, work);
        Count known = counts.get(term);
        if (known != null && known.logPosition == logPosition) return known.rows;
        int rows =
                known != null && correctionCost(known) < postings
                        ? correct(index, term, known, work)
                        : recount.count(index, term, work);
        counts.put(term, new Count(rows, logPosition));
        return rows;
    }

    private int correctionCost(Count known) {
        return Math.abs(logPosition - known.logPosition) * CountedRows.POSTINGS_PER_PROBE;
    }

    private int correct(InvertedIndex index, int term, Count known, IntConsumer work) {
        work.accept(correctionCost(known));
        return known.logPosition < logPosition
                ? known.rows + netChange(index, term, known.logPosition, logPosition)
                : known.rows - netChange(index, term, logPosition, known.logPosition);
    }

    /** Returns the number of rows that a term gains within a range of the log. */
    private int netChange(InvertedIndex index, int term, int from, int to) {
        long start = index.start(term);
        long end = index.end(term);
        long position = start;
        int previousRow = 0;
        int change = 0;
        for (int i = from; i < to; i++) {
            int row = log[i] < 0 ? ~log[i] : log[i];
            position = index.advance(row < previousRow ? start : position, end, row);
            if (position < end && index.row(position) == row) change += log[i] < 0 ? -1 : 1;
            previousRow = row;
        }
        return change;
    }
}
