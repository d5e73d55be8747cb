package io.lynse.query.logql;

import io.lynse.events.model.LogEvent;
import io.lynse.query.logql.label.Labels;
import io.lynse.query.logql.pipeline.EntryOutput;
import io.lynse.query.syntax.TimeExpression;

import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts the rows of an {@link EntryOutput}. Entries with the same label set share its maps. Not
 * thread-safe.
 */
final class EntryReader {
    /** Bounds the heap, because each entry can have its own metadata. */
    private static final int CACHED_CHARS_MAX = 128 << 10;

    private record LabelSet(SortedMap<String, String> stream, SortedMap<String, String> metadata) {
        static LabelSet of(Map<String, ?> prefixed) {
            return new LabelSet(
                    category(EntryOutput.STREAM, prefixed),
                    category(EntryOutput.METADATA, prefixed));
        }
    }

    private final Map<String, LabelSet> sets = new HashMap<>();
    private long cachedChars;

    LogEntry read(Map<String, Object> row) {
        LabelSet labels =
                row.get(EntryOutput.LABEL_SET) instanceof String text
                        ? decode(text)
                        : LabelSet.of(row);
        return new LogEntry(
                TimeExpression.nanos((Instant) Objects.requireNonNull(row.get(LogEvent.TIME))),
                (String) Objects.requireNonNull(row.get(LogEvent.RAW)),
                labels.stream,
                labels.metadata,
                category(EntryOutput.PARSED, row),
                category(EntryOutput.FIELD, row));
    }

    private LabelSet decode(String text) {
        LabelSet set = sets.get(text);
        if (set != null) return set;
        if (cachedChars > CACHED_CHARS_MAX) {
            sets.clear();
            cachedChars = 0;
        }
        set = LabelSet.of(new Labels(text).toMap());
        sets.put(text, set);
        cachedChars += text.length();
        return set;
    }

    /** Returns the values whose names have the prefix, by their names without it. */
    private static SortedMap<String, String> category(String prefix, Map<String, ?> values) {
        SortedMap<String, String> labels = null;
        for (Map.Entry<String, ?> each : values.entrySet()) {
            if (!each.getKey().startsWith(prefix)) continue;
            if (labels == null) labels = new TreeMap<>();
            labels.put(each.getKey().substring(prefix.length()), (String) each.getValue());
        }
        return labels == null
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(labels);
    }
}
