package io.lynse.query.logql;

import io.lynse.events.model.LogEvent;
import io.lynse.query.logql.pipeline.EntryOutput;
import io.lynse.query.syntax.TimeExpression;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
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
        var stream = new TreeMap<String, String>();
        var metadata = new TreeMap<String, String>();
        var parsed = new TreeMap<String, String>();
        var fields = new TreeMap<String, String>();
        row.forEach(
                (name, value) -> {
                    boolean _ =
                            putIf(EntryOutput.STREAM, name, value, stream)
                                    || putIf(EntryOutput.METADATA, name, value, metadata)
                                    || putIf(EntryOutput.PARSED, name, value, parsed)
                                    || putIf(EntryOutput.FIELD, name, value, fields);
                });
        return new LogEntry(
                TimeExpression.nanos((Instant) Objects.requireNonNull(row.get(LogEvent.TIME))),
                (String) Objects.requireNonNull(row.get(LogEvent.RAW)),
                readOnly(stream),
                readOnly(metadata),
                readOnly(parsed),
                readOnly(fields));
    }

    private static boolean putIf(
            String prefix, String name, Object value, Map<String, String> category) {
        if (!name.startsWith(prefix)) return false;
        category.put(name.substring(prefix.length()), (String) value);
        return true;
    }

    private static SortedMap<String, String> readOnly(SortedMap<String, String> labels) {
        return labels.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(labels);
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
