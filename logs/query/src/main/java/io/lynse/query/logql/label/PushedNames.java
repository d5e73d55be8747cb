package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkCache;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The parsed {@link PushedLabels} of an event. Chunks share an instance, so its collections must
 * not be modified.
 *
 * @param sent the names of the labels as the client sent them
 * @param labels the field of each label that the client sent
 * @param metadata the field of each name of the structured metadata
 * @param streamNames sorted, and with the derived labels
 * @param metadataNames sorted, and with the derived level
 */
record PushedNames(
        List<String> sent,
        Map<String, String> labels,
        Map<String, String> metadata,
        Set<String> streamNames,
        Set<String> metadataNames,
        long heapBytes)
        implements ChunkCache.Entry {
    private static final List<String> BUILT_IN =
            List.of(LogEvent.HOST, "source", "sourcetype", DetectedLevel.LABEL);

    /** The stored lists of an event. An absent list is empty. */
    record Lists(String labels, String metadata) {}

    static PushedNames of(Lists lists) {
        return ChunkCache.get(PushedNames.class, lists, () -> parse(lists));
    }

    static PushedNames parse(Lists lists) {
        List<String> sent = PushedLabels.names(lists.labels);
        Map<String, String> labels = fieldsByName(sent);
        Map<String, String> metadata = fieldsByName(PushedLabels.names(lists.metadata));
        var streamNames = new TreeSet<>(labels.isEmpty() ? BUILT_IN : labels.keySet());
        streamNames.addAll(List.of(LogEvent.INDEX, ServiceName.LABEL));
        streamNames.remove(StoredLabel.TENANT);
        var metadataNames = new TreeSet<String>();
        if (!sent.isEmpty()) {
            // As in Loki, metadata yields its name to the derived label.
            String service = metadata.remove(ServiceName.LABEL);
            if (service != null) metadata.putIfAbsent(ServiceName.LABEL + "_extracted", service);
            metadataNames.add(DetectedLevel.LABEL);
        }
        metadataNames.addAll(metadata.keySet());
        metadataNames.removeAll(streamNames);
        metadataNames.remove(StoredLabel.TENANT);
        long heapBytes =
                3 * (ChunkCache.heapBytes(sent) + ChunkCache.heapBytes(metadataNames))
                        + ChunkCache.heapBytes(streamNames)
                        + 4L * lists.metadata.length();
        return new PushedNames(
                sent,
                labels,
                metadata,
                new LinkedHashSet<>(streamNames),
                new LinkedHashSet<>(metadataNames),
                heapBytes);
    }

    /** If several names have one spelling, the name that needs no change has priority. */
    private static Map<String, String> fieldsByName(List<String> list) {
        var fields = new HashMap<String, String>();
        for (String sent : list) {
            String name =
                    sent.equals(PushedLabels.CLIENT_INDEX)
                            ? LogEvent.INDEX
                            : LabelColumns.spelling(sent);
            if (name.equals(sent) || !fields.containsKey(name))
                fields.put(name, Row.resolveAlias(sent));
        }
        return fields;
    }
}
