package io.lynse.query.source;

import java.util.BitSet;
import java.util.List;

/**
 * The events that {@link LabelRows} stand for. A cell counts the events of one row in one time
 * bucket. A row without cells was not counted.
 *
 * @param hasLevels whether the rows also have the {@link #LEVELS} of their events, as metadata
 * @param hidesMetadata the rows whose events may have metadata or attributes that the row lacks
 * @param firstCells the first cell of each row, followed by the number of cells
 * @param lineBytes the size of each cell's lines in UTF-8
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record LabelCounts(
        Resolution resolution,
        boolean hasLevels,
        BitSet hidesMetadata,
        int[] firstCells,
        long[] buckets,
        long[] events,
        long[] lineBytes) {
    /** The labels by which Grafana groups its volume panel. */
    public static final List<String> LEVELS = List.of("detected_level", "level");

    /** Returns the counts of rows that were stored without any. */
    public static LabelCounts none(int rows) {
        var all = new BitSet();
        all.set(0, rows);
        var cells = new long[0];
        return new LabelCounts(
                Resolution.WHOLE, false, all, new int[rows + 1], cells, cells, cells);
    }

    public long heapBytes() {
        return (long) Integer.BYTES * firstCells.length + 3L * Long.BYTES * buckets.length;
    }
}
