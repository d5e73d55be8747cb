package io.lynse.shippers.loki;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.TextSlice;

import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The labels of a Loki stream, or the structured metadata of an entry, by field name. */
final class LabelSet {
    static final int NAMES_MAX = 1000;

    private static final Set<String> RESERVED =
            Set.of(
                    LogEvent.TIME,
                    LogEvent.RAW,
                    LogEvent.SOURCE,
                    LogEvent.SOURCE_TYPE,
                    PushedLabels.LABELS,
                    PushedLabels.METADATA);

    private final SortedMap<String, TextSlice> values = new TreeMap<>();
    private long valueBytes;

    /**
     * Adds a pair. As in Loki, an empty value means that the label is absent.
     *
     * @throws InvalidPushException if the name or the set exceeds a limit
     */
    void put(String name, TextSlice value) {
        if (value.length() == 0) return;
        if (name.isEmpty() || TextSlice.of(name).length() > FieldExtractor.NAME_BYTES_MAX) {
            throw new InvalidPushException(
                    "a label or metadata name must have 1 to "
                            + FieldExtractor.NAME_BYTES_MAX
                            + " bytes");
        }
        String field =
                name.equals(PushedLabels.CLIENT_INDEX)
                        ? name.replace('.', '_')
                        : name.replace(PushedLabels.SEPARATOR, "_");
        values.put(RESERVED.contains(field) ? "extracted" + field : field, value);
        valueBytes += value.length();
        if (values.size() > NAMES_MAX || valueBytes > IngestLimits.LINE_BYTES_MAX) {
            throw new InvalidPushException(
                    "labels and metadata are each limited to " + NAMES_MAX + " names and 1 MiB");
        }
    }

    /**
     * Moves the label {@code index} to the field that holds it if it does not select the stream.
     */
    void keepIndexAsLabel() {
        TextSlice index = values.remove(LogEvent.INDEX);
        if (index != null) values.put(PushedLabels.CLIENT_INDEX, index);
    }

    SortedMap<String, TextSlice> values() {
        return Collections.unmodifiableSortedMap(values);
    }
}
