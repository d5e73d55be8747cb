package io.lynse.engine.checksum;

import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.RecentView;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.View;
import io.lynse.engine.row.RowHash;
import io.lynse.storage.dataset.RowSum;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.index.IndexReader.CacheHelper;

/**
 * Sums up the rows that a view shows, from where they lie. So a row that a fold, a merge or a replay lost or doubled is missed, too, which
 * a sum that is kept as entries are applied would not tell; and nothing is paid for a row when it is written.
 *
 * <p>The rows of a segment never change. They are added up when the segment is first met; what is gone or has a tombstone is then taken off,
 * or changed, for each view. For use by one thread.
 */
public final class RowSums {

    private final Map<Object, Long> bySegment = new ConcurrentHashMap<>(); // of all its documents, as live rows

    /** The caller retains the view. */
    public RowSum of(View view) throws IOException {
        long count = 0;
        long sum = 0;
        for (SegmentView segment : view.segments()) {
            RowSum part = of(segment);
            count += part.rows();
            sum += part.sum();
        }
        for (RecentView recent : view.recent()) {
            PartRows rows = recent.rows();
            for (int row = 0; row < recent.size(); row++) {
                if (!recent.isStored(row)) continue;
                count++;
                sum += state(rows, row, recent.isTombstoned(row));
            }
        }
        return new RowSum(count, sum);
    }

    private RowSum of(SegmentView segment) throws IOException {
        long count = segment.size();
        long sum = ofAll(segment);
        if (segment.isAllLive()) return new RowSum(count, sum);
        PartRows rows = segment.rows();
        for (int doc = 0; doc < segment.size(); doc++) {
            if (segment.isLive(doc)) continue;
            sum -= state(rows, doc, false);
            if (segment.isTombstoned(doc)) sum += state(rows, doc, true);
            else count--;
        }
        return new RowSum(count, sum);
    }

    private long ofAll(SegmentView segment) throws IOException {
        CacheHelper core = segment.reader().getCoreCacheHelper();
        Long known = core == null ? null : bySegment.get(core.getKey());
        if (known != null) return known;
        PartRows rows = segment.rows();
        long sum = 0;
        for (int doc = 0; doc < segment.size(); doc++) sum += state(rows, doc, false);
        if (core != null) {
            bySegment.put(core.getKey(), sum);
            core.addClosedListener(bySegment::remove);
        }
        return sum;
    }

    private static long state(PartRows rows, int row, boolean tombstoned) throws IOException {
        return RowHash.ofState(rows.hash(row), rows.clock(row), rows.place(row), tombstoned);
    }
}
