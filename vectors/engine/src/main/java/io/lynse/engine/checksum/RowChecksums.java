package io.lynse.engine.checksum;

import io.lynse.engine.memtable.MemtableView;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.ReadView;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.row.RowHash;
import io.lynse.storage.dataset.RowChecksum;

import org.apache.lucene.index.IndexReader.CacheHelper;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Computes the checksum of a view from its stored rows. Unlike a checksum that is updated as
 * entries are applied, this detects rows that a flush, merge or replay lost or duplicated. It also
 * adds no cost to writes.
 *
 * <p>The rows of a segment are immutable, so their total is computed once and cached. For each
 * view, it is then adjusted for obsolete and tombstoned rows. Not thread-safe.
 */
public final class RowChecksums {

    // The checksum of all documents of a segment, counted as live rows.
    private final Map<Object, Long> bySegment = new ConcurrentHashMap<>();

    /** Computes the checksum of a view, which the caller must keep retained. */
    public RowChecksum compute(ReadView view) throws IOException {
        long count = 0;
        long sum = 0;
        for (SegmentView segment : view.segments()) {
            RowChecksum part = compute(segment);
            count += part.rows();
            sum += part.checksum();
        }
        for (MemtableView memtable : view.memtables()) {
            PartRows rows = memtable.rows();
            for (int row = 0; row < memtable.size(); row++) {
                if (!memtable.isStored(row)) continue;
                count++;
                sum += stateHash(rows, row, memtable.isTombstoned(row));
            }
        }
        return new RowChecksum(count, sum);
    }

    private RowChecksum compute(SegmentView segment) throws IOException {
        long count = segment.size();
        long sum = cachedSegmentTotal(segment);
        if (segment.isAllLive()) return new RowChecksum(count, sum);
        PartRows rows = segment.rows();
        for (int doc = 0; doc < segment.size(); doc++) {
            if (segment.isLive(doc)) continue;
            sum -= stateHash(rows, doc, false);
            if (segment.isTombstoned(doc)) {
                sum += stateHash(rows, doc, true);
            } else {
                count--;
            }
        }
        return new RowChecksum(count, sum);
    }

    private long cachedSegmentTotal(SegmentView segment) throws IOException {
        CacheHelper core = segment.reader().getCoreCacheHelper();
        Long cached = core == null ? null : bySegment.get(core.getKey());
        if (cached != null) return cached;
        PartRows rows = segment.rows();
        long sum = 0;
        for (int doc = 0; doc < segment.size(); doc++) sum += stateHash(rows, doc, false);
        if (core != null) {
            bySegment.put(core.getKey(), sum);
            core.addClosedListener(bySegment::remove);
        }
        return sum;
    }

    private static long stateHash(PartRows rows, int row, boolean tombstoned) throws IOException {
        return RowHash.ofState(rows.hash(row), rows.clock(row), rows.place(row), tombstoned);
    }
}
