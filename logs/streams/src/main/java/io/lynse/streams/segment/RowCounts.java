package io.lynse.streams.segment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.events.model.ByteWords;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.query.source.LabelCounts;
import io.lynse.query.source.Resolution;

import java.util.Arrays;
import java.util.Collection;

/**
 * Collects the cells of one row of {@link LabelCounts}, in the order of their buckets. Not
 * thread-safe.
 */
final class RowCounts {
    // The positions of the numbers within a cell.
    static final int BUCKET = 0;
    static final int EVENTS = 1;
    static final int LINE_BYTES = 2;
    private static final int WIDTH = 3;

    private long[] cells = new long[WIDTH];
    private int size;
    private boolean hidesMetadata;

    static RowCounts copyOf(LabelCounts counts, int row) {
        var copy = new RowCounts();
        copy.hidesMetadata = counts.hidesMetadata().get(row);
        for (int cell = counts.firstCells()[row]; cell < counts.firstCells()[row + 1]; cell++)
            copy.add(counts.buckets()[cell], counts.events()[cell], counts.lineBytes()[cell]);
        return copy;
    }

    int size() {
        return size;
    }

    long get(int cell, int number) {
        return cells[WIDTH * cell + number];
    }

    boolean hidesMetadata() {
        return hidesMetadata;
    }

    /**
     * Returns whether a pipeline can read more than the pushed labels in a chunk with these fields.
     */
    static boolean mayHaveMetadata(Collection<String> fields) {
        return fields.stream()
                .anyMatch(
                        name -> name.equals(PushedLabels.METADATA) || name.startsWith("resource."));
    }

    void markHiddenMetadata() {
        hidesMetadata = true;
    }

    /** Counts an event in its minute. */
    void add(LogEvent event) {
        add(
                Resolution.MINUTE.bucketOf(event.timeNanos()),
                1,
                lineBytes(event.rawBytes(), event.rawOffset(), event.rawLength()));
    }

    /** A query sees a replacement character instead of invalid UTF-8, which can change the size. */
    private static int lineBytes(byte[] bytes, int offset, int length) {
        long bits = 0;
        int at = offset;
        for (; at <= offset + length - Long.BYTES; at += Long.BYTES)
            bits |= ByteWords.get(bytes, at);
        for (; at < offset + length; at++) bits |= bytes[at];
        return (bits & ByteWords.HIGH_BITS) == 0
                ? length
                : new String(bytes, offset, length, UTF_8).getBytes(UTF_8).length;
    }

    /** Adds counts by minute to this row, which has the given resolution. */
    void addAll(RowCounts minutes, Resolution resolution) {
        hidesMetadata |= minutes.hidesMetadata;
        for (int cell = 0; cell < minutes.size; cell++)
            add(
                    resolution.bucketOf(Resolution.MINUTE.firstNanos(minutes.get(cell, BUCKET))),
                    minutes.get(cell, EVENTS),
                    minutes.get(cell, LINE_BYTES));
    }

    private void add(long bucket, long events, long lineBytes) {
        int cell = firstCellFrom(bucket);
        int at = WIDTH * cell;
        if (cell == size || cells[at + BUCKET] != bucket) {
            if (WIDTH * size == cells.length) cells = Arrays.copyOf(cells, 2 * cells.length);
            System.arraycopy(cells, at, cells, at + WIDTH, WIDTH * size++ - at);
            Arrays.fill(cells, at, at + WIDTH, 0);
            cells[at + BUCKET] = bucket;
        }
        cells[at + EVENTS] += events;
        cells[at + LINE_BYTES] += lineBytes;
    }

    private int firstCellFrom(long bucket) {
        int low = 0;
        // The search starts at the last cell, because most events are in time order.
        for (int high = size, probe = size - 1; low < high; probe = (low + high) >>> 1) {
            if (get(probe, BUCKET) == bucket) return probe;
            if (get(probe, BUCKET) < bucket) low = probe + 1;
            else high = probe;
        }
        return low;
    }
}
