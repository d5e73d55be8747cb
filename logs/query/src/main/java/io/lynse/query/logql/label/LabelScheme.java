package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.source.ChunkReader;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

    record NamedLabel(String name, LabelReader label) {}

    private final Kind kind;
    private final String stream;
    private final LabelColumns columns;
    private final Map<String, String> labels;
    private final Map<String, String> metadata;
    private final Set<String> streamNames;
    private final Set<String> metadataNames;
    private final ChunkReader reader;
    private final Map<String, LabelReader> selectorReaders = new HashMap<>();
    private final Map<String, LabelReader> pipelineReaders = new HashMap<>();
    private final List<NamedLabel> allLabels = new ArrayList<>();

    LabelScheme(
            Kind kind, PushedNames names, String stream, ChunkReader reader, LabelColumns columns) {
        this.kind = kind;
        this.stream = stream;
        this.reader = reader;
        this.columns = columns;
        labels = names.labels();
        metadata = names.metadata();
        streamNames = names.streamNames();
        metadataNames = names.metadataNames();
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

    /** Returns the stream labels and the metadata, as a pipeline reads them. */
    List<NamedLabel> allLabels() {
        if (allLabels.isEmpty()) {
            for (String name : streamNames) allLabels.add(new NamedLabel(name, label(name, false)));
            for (String name : metadataNames)
                allLabels.add(new NamedLabel(name, label(name, false)));
        }
        return allLabels;
    }

    LabelReader label(String name, boolean inSelector) {
        Map<String, LabelReader> readers = inSelector ? selectorReaders : pipelineReaders;
        LabelReader label = readers.get(name);
        if (label == null) {
            label = new LabelReader(find(name, inSelector), reader);
            readers.put(name, label);
        }
        return label;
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
