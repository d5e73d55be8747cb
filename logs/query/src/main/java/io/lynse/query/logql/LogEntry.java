package io.lynse.query.logql;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One result of a log query. No name is in two of the maps.
 *
 * @param metadata the structured metadata that was pushed with the line
 * @param parsed the labels that the pipeline has set, including its error
 * @param fields the stored fields that are not labels, in the spelling of labels
 */
public record LogEntry(
        long timeNanos,
        String line,
        SortedMap<String, String> stream,
        SortedMap<String, String> metadata,
        SortedMap<String, String> parsed,
        SortedMap<String, String> fields) {
    /** Converts a row of {@link LogQl#tail}. */
    public static LogEntry of(Map<String, Object> row) {
        return new EntryReader().read(row);
    }

    /** Returns whether both entries have the same labels in each category. */
    public boolean hasLabelsOf(LogEntry other) {
        return stream.equals(other.stream)
                && metadata.equals(other.metadata)
                && parsed.equals(other.parsed);
    }

    /** Returns the stream labels, the metadata and the parsed labels in a new map. */
    public SortedMap<String, String> labels() {
        var labels = new TreeMap<>(stream);
        labels.putAll(metadata);
        labels.putAll(parsed);
        return labels;
    }
}
