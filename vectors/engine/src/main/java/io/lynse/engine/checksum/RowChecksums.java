package io.lynse.engine.checksum;

import io.lynse.compute.ComputePool;
import io.lynse.engine.blob.BlobReader;
import io.lynse.engine.row.RowHash;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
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
 * view, it is then adjusted for obsolete and tombstoned rows. Thread-safe.
 */
public final class RowChecksums {
    private static final int ROWS_PER_CHECKPOINT = 256;

    // The checksum of all documents of a segment, counted as live rows.
    private final Map<Object, RowChecksum> bySegment = new ConcurrentHashMap<>();
    private final boolean ofBlobs;

    /** Creates checksums that cover the complete state of all rows. */
    public RowChecksums() {
        this(false);
    }

    private RowChecksums(boolean ofBlobs) {
        this.ofBlobs = ofBlobs;
    }

    /**
     * Creates checksums of companion collections that count the blobs, and add up their {@link
     * BlobReader#hashes}. They do not depend on deleted blobs or on the order of the writes.
     */
    public static RowChecksums ofBlobs() {
        return new RowChecksums(true);
    }

    /** Computes the checksum of a view, which the caller must keep retained. */
    public RowChecksum compute(ReadView view) throws IOException {
        var total = new Total();
        for (SegmentView segment : view.segments()) addSegment(segment, total);
        for (MemtableView memtable : view.memtables()) {
            PartRows rows = memtable.rows();
            for (int row = 0; row < memtable.size(); row++) {
                if (memtable.isStored(row)) total.add(1, rows, row, memtable.isTombstoned(row));
            }
        }
        return total.checksum();
    }

    private void addSegment(SegmentView segment, Total total) throws IOException {
        total.add(cachedSegmentTotal(segment));
        if (segment.isAllLive()) return;
        PartRows rows = segment.rows();
        for (int doc = 0; doc < segment.size(); doc++) {
            if (segment.isLive(doc)) continue;
            total.add(-1, rows, doc, false);
            if (segment.isTombstoned(doc)) total.add(1, rows, doc, true);
        }
    }

    private RowChecksum cachedSegmentTotal(SegmentView segment) throws IOException {
        CacheHelper core = segment.reader().getCoreCacheHelper();
        RowChecksum cached = core == null ? null : bySegment.get(core.getKey());
        if (cached != null) return cached;
        PartRows rows = segment.rows();
        var total = new Total();
        for (int doc = 0; doc < segment.size(); doc++) total.add(1, rows, doc, false);
        if (core != null && bySegment.putIfAbsent(core.getKey(), total.checksum()) == null) {
            core.addClosedListener(bySegment::remove);
        }
        return total.checksum();
    }

    /** A checksum while it is computed. */
    private final class Total {
        private long count;
        private long sum;
        private long visited;

        /** Adds a row if the sign is 1, and subtracts it if the sign is -1. */
        void add(int sign, PartRows rows, int row, boolean tombstoned) throws IOException {
            if (++visited % ROWS_PER_CHECKPOINT == 0) ComputePool.checkpoint();
            if (!ofBlobs) {
                count += sign;
                sum +=
                        sign
                                * RowHash.ofState(
                                        rows.hash(row),
                                        rows.clock(row),
                                        rows.place(row),
                                        tombstoned);
            } else if (!tombstoned) {
                if (BlobReader.isFirstChunk(rows.key(row))) count += sign;
                sum += sign * rows.hash(row);
            }
        }

        void add(RowChecksum part) {
            count += part.rows();
            sum += part.checksum();
        }

        RowChecksum checksum() {
            return new RowChecksum(count, sum);
        }
    }
}
