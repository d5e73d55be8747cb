package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Presents a row of {@link LabelRows} as one event that stands for many. Reading its line fails, so
 * a query that needs lines cannot get a wrong answer. Not thread-safe.
 */
public final class CountedReader implements ChunkReader {
    private final ChunkReader sets;
    private final long[] timesNanos;
    private long lineBytes;

    public CountedReader(ChunkReader sets) {
        this.sets = sets;
        timesNanos = new long[sets.key().size()];
    }

    /** Sets a time in the pane of the row's events, and the total size of their lines. */
    public void moveTo(int row, long timeNanos, long totalBytes) {
        timesNanos[row] = timeNanos;
        lineBytes = totalBytes;
    }

    public long lineBytes() {
        return lineBytes;
    }

    @Override
    public long[] timesNanos() {
        return timesNanos;
    }

    @Override
    public ChunkKey key() {
        return sets.key();
    }

    @Override
    public long sequence(int row) {
        return sets.sequence(row);
    }

    @Override
    public @Nullable FieldColumn column(String field) {
        return sets.column(field);
    }

    @Override
    public List<FieldSummary> fieldSummaries() {
        return sets.fieldSummaries();
    }

    @Override
    public Set<String> fieldNames() {
        return sets.fieldNames();
    }

    @Override
    public boolean mayHaveValue(String field, String asciiText) {
        return sets.mayHaveValue(field, asciiText);
    }

    @Override
    public String raw(int row) {
        throw noEvents();
    }

    @Override
    public Map<String, Object> fields(int row) {
        throw noEvents();
    }

    @Override
    public Map<String, Object> attributes(int row) {
        throw noEvents();
    }

    @Override
    public void retainContaining(String asciiText, BitSet rows) {
        throw noEvents();
    }

    @Override
    public boolean has(EscapeMarker marker) {
        throw noEvents();
    }

    private static IllegalStateException noEvents() {
        return new IllegalStateException(
                "a query that runs on label counts tried to read an event");
    }
}
