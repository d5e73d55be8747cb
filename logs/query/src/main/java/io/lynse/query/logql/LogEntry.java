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
        return new LogEntry(
                TimeExpression.nanos((Instant) Objects.requireNonNull(row.get(LogEvent.TIME))),
                (String) Objects.requireNonNull(row.get(LogEvent.RAW)),
                category(row, EntryOutput.STREAM),
                category(row, EntryOutput.METADATA),
                category(row, EntryOutput.PARSED),
                category(row, EntryOutput.FIELD));
    }

    private static SortedMap<String, String> category(Map<String, Object> row, String prefix) {
        var labels = new TreeMap<String, String>();
        row.forEach(
                (name, value) -> {
                    if (name.startsWith(prefix))
                        labels.put(name.substring(prefix.length()), (String) value);
                });
        return Collections.unmodifiableSortedMap(labels);
    }

    /** Returns the stream labels, the metadata and the parsed labels in a new map. */
    public SortedMap<String, String> labels() {
        var labels = new TreeMap<>(stream);
        labels.putAll(metadata);
        labels.putAll(parsed);
        return labels;
    }
}
