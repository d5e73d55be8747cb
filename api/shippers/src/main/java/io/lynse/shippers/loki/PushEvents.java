package io.lynse.shippers.loki;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.limit.ParsePacer;
import io.lynse.ingest.EventCollector.LabelPartition;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.InvalidIndexException;
import io.lynse.ingest.TextSlice;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;

/**
 * Converts the entries of one push request to events. An invalid entry is refused alone, and
 * invalid labels are refused with their entries. Not thread-safe.
 */
final class PushEvents {
    private static final String SOURCE = "source";
    private static final String SOURCE_TYPE = "sourcetype";
    private static final Set<String> ORIGIN_NAMES =
            Set.of(LogEvent.INDEX, LogEvent.HOST, SOURCE, SOURCE_TYPE);

    /** The labels that give the host if nothing else does, best first. */
    private static final List<String> FALLBACK_HOSTS =
            List.of("hostname", "host_name", "node_name", "nodename", "node", "pod", "instance");

    /** Decoding copies a text when it repairs UTF-8, and again when it resolves escapes. */
    private static final int HEAP_PER_ENCODED_BYTE = 4;

    /** One charge for the whole request covers the decoding of entries up to this size. */
    private static final int SMALL_ENTRY_BYTES_MAX = 2 << 10;

    private record PushedField(String name, TextSlice value) {}

    private final IngestRequest request;
    private final EventOrigin defaults;
    private final boolean hasTenant;
    private final EntryIds ids = new EntryIds();
    private SortedMap<String, TextSlice> labels = Collections.emptySortedMap();
    private List<PushedField> labelFields = List.of();
    private EventOrigin origin;
    private @Nullable TextSlice fallbackHost;
    private LabelPartition labelPartition;
    private @Nullable String labelFailure;

    /** Decodes one part of the request. */
    interface PartDecoder<T> {
        T decode() throws IOException;
    }

    PushEvents(IngestRequest request, EventOrigin defaults, boolean hasTenant) {
        this.request = request;
        this.defaults = defaults;
        this.hasTenant = hasTenant;
        origin = defaults;
        labelPartition = request.partitionOf(null);
        request.setIdKind(IdKind.CONTENT);
        request.memory().countHeap((long) HEAP_PER_ENCODED_BYTE * SMALL_ENTRY_BYTES_MAX);
    }

    ParsePacer pacer() {
        return request.pacer();
    }

    /** Sets the labels of the following entries. */
    void startStream(int encodedBytes, PartDecoder<LabelSet> decoder) throws IOException {
        if (encodedBytes > IngestLimits.LINE_BYTES_MAX) {
            labelFailure = "the labels exceed the limit of 1 MiB";
            return;
        }
        request.pacer().advance(ParsePacer.EVENT_BYTES + encodedBytes);
        try {
            setLabels(decoder.decode());
            labelFailure = null;
        } catch (InvalidPushException | JsonSyntaxException invalid) {
            labelFailure = "the labels are invalid: " + invalid.getMessage();
        }
    }

    private void setLabels(LabelSet pushed) {
        TextSlice index = pushed.values().get(LogEvent.INDEX);
        EventOrigin target = index == null || hasTenant ? defaults : selectedBy(index);
        if (index != null && (hasTenant || !index.text().equals(target.stream())))
            pushed.keepIndexAsLabel();
        labels = pushed.values();
        labelFields = fields(labels, PushedLabels.LABELS);
        origin = withBuiltIns(target, labels);
        ids.startStream(origin, labels);
        fallbackHost = null;
        for (String name : FALLBACK_HOSTS.reversed())
            fallbackHost = labels.getOrDefault(name, fallbackHost);
        labelPartition = request.partitionOf(origin.host() != null ? origin.host() : fallbackHost);
    }

    /** Returns the default origin if the label is not a valid stream name. */
    private EventOrigin selectedBy(TextSlice index) {
        try {
            return defaults.withIndex(index.text());
        } catch (InvalidIndexException notAStream) {
            return defaults;
        }
    }

    /** Adds an entry, or counts it as failed. */
    void addEntry(int encodedBytes, PartDecoder<PushEntry> decoder) throws IOException {
        String failure =
                encodedBytes > IngestLimits.ITEM_BYTES_MAX
                        ? IngestLimits.ITEM_TOO_LARGE
                        : labelFailure;
        if (failure != null) {
            request.fail(failure);
            return;
        }
        // The charge is capped, so that an oversized entry does not fail the whole request.
        long heapBytes =
                encodedBytes <= SMALL_ENTRY_BYTES_MAX
                        ? 0
                        : (long) HEAP_PER_ENCODED_BYTE
                                * Math.min(encodedBytes, IngestLimits.LINE_BYTES_MAX);
        request.memory().countHeap(heapBytes);
        try {
            request.pacer().advance(encodedBytes);
            add(decoder.decode());
        } catch (InvalidPushException
                | InvalidProtocolBufferException
                | JsonSyntaxException invalid) {
            request.fail("the entry is invalid: " + invalid.getMessage());
        }
        request.memory().uncountHeap(heapBytes);
    }

    private void add(PushEntry entry) {
        if (entry.line().length() > IngestLimits.LINE_BYTES_MAX) {
            request.fail(IngestLimits.LINE_TOO_LONG);
            return;
        }
        SortedMap<String, TextSlice> metadata = withoutLabelNames(entry.metadata());
        List<PushedField> metadataFields = fields(metadata, PushedLabels.METADATA);
        LogEvent event = request.start(entry.line());
        long time = entry.timeNanos();
        if (time == 0) time = request.parser().parse(event);
        else request.parser().parseFields(event);
        truncate(event, FieldExtractor.FIELDS_MAX - labelFields.size() - metadataFields.size());
        setAll(event, metadataFields);
        request.startLabelSet();
        setAll(event, labelFields);
        if (fallbackHost != null && event.find(LogEvent.HOST) == null)
            set(event, LogEvent.HOST, fallbackHost);
        EventOrigin entryOrigin = withBuiltIns(origin, metadata);
        if (request.labelRouting().appliesTo(entry.timeNanos())) {
            request.addToPartition(labelPartition, time, entryOrigin, ids.of(entry));
        } else {
            request.add(time, entryOrigin, ids.of(entry));
        }
    }

    /**
     * Renames metadata that has the name of a label, as Loki does in query results. That includes
     * {@code index}: loggers send their arguments as metadata, and a loop index must not create
     * streams.
     */
    private SortedMap<String, TextSlice> withoutLabelNames(SortedMap<String, TextSlice> metadata) {
        if (metadata.isEmpty()) return metadata;
        var renamed = new LabelSet();
        metadata.forEach((name, value) -> {
            TextSlice label = labels.get(name);
            if (label != null && label.text().equals(value.text())) return;
            String free = name;
            while (free.equals(LogEvent.INDEX)
                    || labels.containsKey(free)
                    || renamed.values().containsKey(free)) free += "_extracted";
            renamed.put(free, value);
        });
        return renamed.values();
    }

    /** Returns the pairs that become ordinary fields, and the field that lists the pushed names. */
    private static List<PushedField> fields(SortedMap<String, TextSlice> pairs, String listName) {
        if (pairs.isEmpty()) return List.of();
        var fields = new ArrayList<PushedField>(pairs.size() + 1);
        var names = new StringJoiner(PushedLabels.SEPARATOR);
        pairs.forEach((name, value) -> {
            if (!name.equals(LogEvent.INDEX)) names.add(name);
            if (!ORIGIN_NAMES.contains(name)) fields.add(new PushedField(name, value));
        });
        if (names.length() > 0)
            fields.add(new PushedField(listName, TextSlice.of(names.toString())));
        return fields;
    }

    private static EventOrigin withBuiltIns(EventOrigin origin, Map<String, TextSlice> pairs) {
        if (pairs.isEmpty()) return origin;
        return new EventOrigin(
                origin.stream(),
                pairs.getOrDefault(LogEvent.HOST, origin.host()),
                pairs.getOrDefault(SOURCE, origin.source()),
                pairs.getOrDefault(SOURCE_TYPE, origin.sourceType()));
    }

    /** Makes room for the pushed fields. The removed fields can still be parsed from the line. */
    private static void truncate(LogEvent event, int fieldsMax) {
        if (event.fieldCount() <= fieldsMax) return;
        var excess = new HashSet<LogEvent.Field>();
        for (int i = fieldsMax; i < event.fieldCount(); i++) excess.add(event.field(i));
        event.removeIf(excess::contains);
    }

    private static void setAll(LogEvent event, List<PushedField> fields) {
        for (PushedField field : fields) set(event, field.name(), field.value());
    }

    private static void set(LogEvent event, String name, TextSlice value) {
        event.set(name, FieldType.STRING, value.bytes(), value.offset(), value.length());
    }
}
