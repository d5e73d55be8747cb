package io.lynse.http.shipper;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.LogErrors;
import io.lynse.http.ingest.EventOrigin;
import io.lynse.http.ingest.IngestLimits;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.ingest.TextSlice;
import io.lynse.query.event.FieldType;
import io.lynse.query.event.LogEvent;
import io.lynse.query.extract.FieldExtractor;
import io.lynse.query.extract.LineParser;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** Converts the resources and records of one OTLP request to events. Not thread-safe. */
final class OtlpEvents {
    /** The worst case: a value of two encoded bytes becomes an empty map. */
    private static final int HEAP_PER_ENCODED_BYTE = 24;

    private final IngestRequest request;
    private final EventOrigin defaults;
    private final LogEvent resourceFields = new LogEvent();
    private final LogEvent recordFields = new LogEvent();
    private EventOrigin origin;
    private long resourceHeapBytes;

    /** Decodes one message of the request. */
    interface MessageDecoder<T> {
        T decode() throws IOException;
    }

    OtlpEvents(IngestRequest request, EventOrigin defaults) {
        this.request = request;
        this.defaults = defaults;
        origin = defaults;
    }

    /** Starts records that have no resource. */
    void clearResource() {
        resourceFields.reset("");
        origin = defaults;
    }

    /** Sets the resource of the following records. The decoder returns its attributes. */
    void startResource(int encodedBytes, MessageDecoder<Map<String, @Nullable Object>> decoder)
            throws IOException {
        if (encodedBytes > IngestLimits.LINE_BYTES_MAX)
            throw LogErrors.validation("a resource exceeds the limit of 1 MiB");
        request.memory().uncountHeap(resourceHeapBytes);
        resourceHeapBytes = (long) HEAP_PER_ENCODED_BYTE * encodedBytes;
        request.memory().countHeap(resourceHeapBytes);
        Map<String, @Nullable Object> attributes = decoder.decode();
        flatten(resourceFields.reset(""), "resource.", attributes);
        origin =
                new EventOrigin(
                        defaults.stream(),
                        resourceText("resource.host.name", defaults.host()),
                        resourceText("resource.service.name", defaults.source()),
                        defaults.sourceType());
    }

    private @Nullable TextSlice resourceText(String name, @Nullable TextSlice fallback) {
        LogEvent.Field field = resourceFields.find(name);
        if (field == null || field.length() == 0) return fallback;
        return new TextSlice(field.bytes(), field.offset(), field.length());
    }

    /** Adds a record, or counts it as failed if it is too large. */
    void addRecord(int encodedBytes, MessageDecoder<OtlpRecord> decoder) throws IOException {
        if (encodedBytes > IngestLimits.ITEM_BYTES_MAX) {
            request.fail(IngestLimits.ITEM_TOO_LARGE);
            return;
        }
        long heapBytes = (long) HEAP_PER_ENCODED_BYTE * encodedBytes;
        request.memory().countHeap(heapBytes);
        add(decoder.decode());
        request.memory().uncountHeap(heapBytes);
    }

    private void add(OtlpRecord record) {
        TextSlice raw = text(record.body == null ? "" : record.body).trim();
        if (raw.length() > IngestLimits.LINE_BYTES_MAX) {
            request.fail(IngestLimits.LINE_TOO_LONG);
            return;
        }
        LogEvent event = request.start(raw);
        long time = request.parser().parse(event);
        // A time after the year 2262 is negative here, and is ignored like an absent one.
        if (record.observedTimeUnixNano > 0) time = record.observedTimeUnixNano;
        if (record.timeUnixNano > 0) time = record.timeUnixNano;
        flatten(recordFields.reset(""), "", record.attributes);
        LineParser.assignBuiltIns(recordFields);
        FieldExtractor.putAll(event, recordFields);
        FieldExtractor.putAll(event, resourceFields);
        if (record.attributes.get("service.name") instanceof String service)
            setIfPresent(event, LogEvent.SOURCE, service);
        setIfPresent(event, "level", record.severityText.toLowerCase(Locale.ROOT));
        setId(event, "trace_id", record.traceIdHex);
        setId(event, "span_id", record.spanIdHex);
        request.add(time, origin);
    }

    /** Sets a trace or span id. An id of only zeros means that there is none. */
    private static void setId(LogEvent event, String name, String hex) {
        if (hex.chars().anyMatch(digit -> digit != '0')) event.set(name, FieldType.STRING, hex);
    }

    private static void setIfPresent(LogEvent event, String name, String value) {
        if (!value.isEmpty()) event.set(name, FieldType.STRING, value);
    }

    private static void flatten(LogEvent event, String prefix, Map<?, ?> attributes) {
        for (Map.Entry<?, ?> attribute : attributes.entrySet()) {
            String name = prefix + attribute.getKey();
            Object value = attribute.getValue();
            int nameBytes = name.getBytes(StandardCharsets.UTF_8).length;
            if (value == null || nameBytes == 0 || nameBytes > FieldExtractor.NAME_BYTES_MAX)
                continue;
            if (value instanceof Map<?, ?> nested) {
                flatten(event, name + ".", nested);
                continue;
            }
            FieldType type =
                    switch (value) {
                        case Long _ -> FieldType.LONG;
                        case Double _ -> FieldType.DOUBLE;
                        case Boolean _ -> FieldType.BOOLEAN;
                        default -> FieldType.STRING;
                    };
            TextSlice text = text(value);
            FieldExtractor.put(event, name, type, text.bytes(), text.offset(), text.length());
        }
    }

    private static TextSlice text(Object value) {
        if (value instanceof String string) return TextSlice.of(string);
        byte[] json = new JsonOut(32).value(value).toBytes();
        return new TextSlice(json, 0, json.length);
    }
}
