package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.expression.Row;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rules that say which labels an event has. They depend only on how the event was sent, and on
 * the names in its {@link PushedLabels}. Not thread-safe.
 */
final class LabelScheme {
    /** How an event was sent. */
    enum Kind {
        /** The event has the client's labels and metadata, and no field of its line. */
        PUSHED,
        /**
         * The event came through Loki's OTLP path. Its attributes are metadata in Loki. They are
         * stored like the fields of the line, so a pipeline reads both.
         */
        OTLP,
        /** The event has no pushed labels, so every stored field acts as a label. */
        OTHER
    }

    private static final List<String> BUILT_IN =
            List.of(LogEvent.HOST, "source", "sourcetype", DetectedLevel.LABEL);

    private final Kind kind;
    private final String stream;
    private final LabelColumns columns;
    private final Map<String, String> labels;
    private final Map<String, String> metadata;
    private final Set<String> streamNames;
    private final Set<String> metadataNames = new TreeSet<>();
    private final Map<String, LabelSource> selectorSources = new HashMap<>();
    private final Map<String, LabelSource> pipelineSources = new HashMap<>();

    LabelScheme(
            Kind kind,
            List<String> labelList,
            List<String> metadataList,
            String stream,
            LabelColumns columns) {
        this.kind = kind;
        this.stream = stream;
        this.columns = columns;
        labels = fieldsByName(labelList);
        metadata = fieldsByName(metadataList);
        streamNames = streamNames(labels);
        if (isPushed()) {
            // As in Loki, metadata yields its name to the derived label.
            String service = metadata.remove(ServiceName.LABEL);
            if (service != null) metadata.putIfAbsent(ServiceName.LABEL + "_extracted", service);
            metadataNames.add(DetectedLevel.LABEL);
        }
        metadataNames.addAll(metadata.keySet());
        metadataNames.removeAll(streamNames);
        metadataNames.remove(StoredLabel.TENANT);
    }

    static Set<String> streamNames(Map<String, String> labels) {
        var names = new TreeSet<>(labels.isEmpty() ? BUILT_IN : labels.keySet());
        names.addAll(List.of(LogEvent.INDEX, ServiceName.LABEL));
        names.remove(StoredLabel.TENANT);
        return names;
    }

    /** If several names have one spelling, the name that needs no change has priority. */
    static Map<String, String> fieldsByName(List<String> list) {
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

    boolean isPushed() {
        return kind != Kind.OTHER;
    }

    /** Returns whether a pipeline can read the stored fields that are not labels. */
    boolean showsFields() {
        return kind != Kind.PUSHED;
    }

    /** Returns whether the client sent this stream label. */
    boolean wasSent(String name) {
        return labels.containsKey(name);
    }

    /** Returns sorted names. An event without pushed labels can lack a value for some of them. */
    Set<String> streamNames() {
        return streamNames;
    }

    Set<String> metadataNames() {
        return metadataNames;
    }

    LabelSource source(String name, boolean inSelector) {
        Map<String, LabelSource> sources = inSelector ? selectorSources : pipelineSources;
        LabelSource source = sources.get(name);
        if (source == null) {
            source = find(name, inSelector);
            sources.put(name, source);
        }
        return source;
    }

    private LabelSource find(String name, boolean inSelector) {
        if (LabeledLine.isErrorLabel(name)) return LabelSource.ABSENT;
        if (name.equals(StoredLabel.TENANT)) return LabelSource.ofConstant(stream);
        String field = labels.get(name);
        // Unlike in Loki, a selector can test the level although it is metadata.
        if (field == null && (!inSelector || name.equals(DetectedLevel.LABEL)))
            field = metadataNames.contains(name) ? metadata.get(name) : null;
        if (field != null) return LabelSource.ofFields(List.of(field));
        return switch (name) {
            case LogEvent.INDEX -> LabelSource.ofConstant(stream);
            case DetectedLevel.LABEL -> DetectedLevel.source(labels, metadata, columns);
            case ServiceName.LABEL ->
                    isPushed()
                            ? ServiceName.ofPushed(labels)
                            : ServiceName.ofStored(stream, columns);
            default ->
                    LabelSource.ofFields(
                            switch (kind) {
                                case PUSHED -> List.of();
                                case OTLP -> inSelector ? List.of() : columns.otlpFields(name);
                                case OTHER -> columns.fields(name);
                            });
        };
    }
}
