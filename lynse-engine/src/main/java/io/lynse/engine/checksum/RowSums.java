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
 * Computes the checksum of a view from its stored rows. Unlike a checksum that is updated as entries are applied, this detects rows that a flush, merge or replay lost or duplicated. It also adds no cost to writes.
 *
 * <p>The rows of a segment are immutable, so their total is computed once and cached. For each view, it is then adjusted for obsolete and tombstoned rows. Not thread-safe.
 */
public final class RowSums {

    private final Map<Object, Long> bySegment = new ConcurrentHashMap<>(); // The checksum of all documents of a segment, counted as live rows.

    /** Computes the checksum of a view, which the caller must keep retained. */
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
