package io.lynse.engine.read;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.cache.SegmentIndexKey;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.model.OrderStamp;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.IntroSorter;

import java.io.IOException;
import java.util.stream.IntStream;

/**
 * The row numbers of one segment, sorted by order stamp. The stamps stay in the segment, so the
 * index takes 4 bytes per row. Immutable.
 */
final class StampIndex implements Accountable {

    static final SegmentIndexKey<StampIndex> KEY = StampIndex::build;

    private static final long BUILD_BYTES_PER_ROW = Long.BYTES + 2 * Integer.BYTES;

    private final int[] sortedRows;

    private StampIndex(int[] sortedRows) {
        this.sortedRows = sortedRows;
    }

    /** Returns the row at a position in stamp order. */
    int row(int position) {
        return sortedRows[position];
    }

    /** Returns the first position whose stamp is at least the given one. */
    int firstAtOrAfter(OrderStamp stamp, PartRows rows) throws IOException {
        int low = 0;
        int high = sortedRows.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int row = sortedRows[middle];
            if (new OrderStamp(rows.clock(row), rows.place(row)).compareTo(stamp) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public long ramBytesUsed() {
        return (long) Integer.BYTES * sortedRows.length;
    }

    private static StampIndex build(SegmentView segment, BuildMemory memory) throws IOException {
        int size = segment.size();
        memory.reserve(BUILD_BYTES_PER_ROW * size);
        var clocks = new long[size];
        var places = new int[size];
        PartRows rows = segment.rows();
        for (int row = 0; row < size; row++) {
            clocks[row] = rows.clock(row);
            places[row] = rows.place(row);
        }
        int[] sorted = IntStream.range(0, size).toArray();
        new IntroSorter() {
            private int pivotRow;

            @Override
            protected void setPivot(int position) {
                pivotRow = sorted[position];
            }

            @Override
            protected int comparePivot(int position) {
                int row = sorted[position];
                int order = Long.compare(clocks[pivotRow], clocks[row]);
                return order != 0 ? order : Integer.compare(places[pivotRow], places[row]);
            }

            @Override
            protected void swap(int first, int second) {
                int row = sorted[first];
                sorted[first] = sorted[second];
                sorted[second] = row;
            }
        }.sort(0, size);
        return new StampIndex(sorted);
    }
}
