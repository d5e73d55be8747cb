package io.lynse.shippers.otlp;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.events.extract.LineParser;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.limit.ParsePacer;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.TextSlice;
import io.lynse.shippers.loki.ResourceLabels;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Converts the resources, scopes and records of one OTLP request to events. An invalid record is
 * refused alone, and an invalid resource or scope is refused with its records. Not thread-safe.
 */
final class OtlpEvents {
    /** The worst case: a value of two encoded bytes becomes an empty map. */
    private static final int HEAP_PER_ENCODED_BYTE = 24;

    /** The fields that give the host if nothing else does, best first. */
    private static final List<String> FALLBACK_HOSTS =
            List.of(
                    "resource.host.hostname",
                    "resource.hostname",
                    "resource.host",
                    "resource.k8s.node.name",
                    "resource.k8s.pod.name",
                    "resource.host.id");

    private final IngestRequest request;
    private final EventOrigin defaults;
    private final boolean addsLabels;
    private final SharedFields resource = new SharedFields("resource");
    private final SharedFields scope = new SharedFields("scope");
    private final LogEvent recordFields = new LogEvent();
    private EventOrigin origin;
    private @Nullable TextSlice fallbackHost;

    /** Decodes one message of the request. */
    interface MessageDecoder<T> {
        T decode() throws IOException;
    }

    /** The fields that a resource or a scope gives to each of its records. */
    private final class SharedFields {
        final String kind;
        final LogEvent fields = new LogEvent();
        long heapBytes;
        @Nullable String failure;

        SharedFields(String kind) {
            this.kind = kind;
        }

        void clear() {
            request.memory().uncountHeap(heapBytes);
            heapBytes = 0;
            fields.reset("");
            failure = null;
        }

        void read(int encodedBytes, MessageDecoder<Map<String, @Nullable Object>> decoder)
                throws IOException {
            clear();
            if (encodedBytes > IngestLimits.LINE_BYTES_MAX) {
                failure = "the " + kind + " exceeds the limit of 1 MiB";
                return;
            }
            request.pacer().advance(ParsePacer.EVENT_BYTES + encodedBytes);
            heapBytes = (long) HEAP_PER_ENCODED_BYTE * encodedBytes;
            request.memory().countHeap(heapBytes);
            try {
                flatten(fields, kind + ".", decoder.decode());
            } catch (InvalidProtocolBufferException | JsonSyntaxException invalid) {
                failure = "the " + kind + " is invalid: " + invalid.getMessage();
            }
        }

        @Nullable TextSlice text(String name, @Nullable TextSlice fallback) {
            LogEvent.Field field = fields.find(name);
            if (field == null || field.length() == 0) return fallback;
            return new TextSlice(field.bytes(), field.offset(), field.length());
        }
    }

    OtlpEvents(IngestRequest request, EventOrigin defaults, boolean addsLabels) {
        this.request = request;
        this.defaults = defaults;
        this.addsLabels = addsLabels;
        origin = defaults;
    }

    ParsePacer pacer() {
        return request.pacer();
    }

    /** Starts records that have no resource. */
    void clearResource() {
        resource.clear();
        origin = defaults;
        fallbackHost = null;
    }

    /** Sets the resource of the following records. The decoder returns its attributes. */
    void startResource(int encodedBytes, MessageDecoder<Map<String, @Nullable Object>> decoder)
            throws IOException {
        resource.read(encodedBytes, decoder);
        if (addsLabels) ResourceLabels.addTo(resource.fields);
        origin =
                new EventOrigin(
                        defaults.stream(),
                        resource.text("resource.host.name", defaults.host()),
                        resource.text("resource.service.name", defaults.source()),
                        defaults.sourceType());
        fallbackHost = null;
        for (String name : FALLBACK_HOSTS.reversed())
            fallbackHost = resource.text(name, fallbackHost);
    }

    /** Starts records that have no scope. */
    void clearScope() {
        scope.clear();
    }

    /** Sets the scope of the following records. The decoder returns {@link #scopeMembers}. */
    void startScope(int encodedBytes, MessageDecoder<Map<String, @Nullable Object>> decoder)
            throws IOException {
        scope.read(encodedBytes, decoder);
    }

    /** Adds a scope's name and version to its attributes, and returns the attributes. */
    static Map<String, @Nullable Object> scopeMembers(
            String name, String version, Map<String, @Nullable Object> attributes) {
        if (!name.isEmpty()) attributes.put("name", name);
        if (!version.isEmpty()) attributes.put("version", version);
        return attributes;
    }

    /** Adds a record, or counts it as failed. */
    void addRecord(int encodedBytes, MessageDecoder<OtlpRecord> decoder) throws IOException {
        String failure = resource.failure != null ? resource.failure : scope.failure;
        if (encodedBytes > IngestLimits.ITEM_BYTES_MAX) failure = IngestLimits.ITEM_TOO_LARGE;
        if (failure != null) {
            request.fail(failure);
            return;
        }
        long heapBytes = (long) HEAP_PER_ENCODED_BYTE * encodedBytes;
        try {
            request.memory().countHeap(heapBytes);
        } catch (LynseException overBudget) {
            // If a small record does not fit, the cause is the size of the request.
            if (encodedBytes <= IngestLimits.LINE_BYTES_MAX
                    || !(overBudget.error() instanceof LynseError.PayloadTooLarge))
                throw overBudget;
            request.fail("the record exceeds the memory budget of a request");
            return;
        }
        try {
            request.pacer().advance(encodedBytes);
            add(decoder.decode());
        } catch (InvalidProtocolBufferException | JsonSyntaxException invalid) {
            request.fail("the record is invalid: " + invalid.getMessage());
        }
        request.memory().uncountHeap(heapBytes);
    }

    private void add(OtlpRecord record) {
        TextSlice raw = text(record.body == null ? record.eventName : record.body).trim();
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
        FieldExtractor.putAll(event, scope.fields);
        FieldExtractor.putAll(event, resource.fields);
        TextSlice host = fallbackHost;
        if (host != null && event.find(LogEvent.HOST) == null)
            event.set(LogEvent.HOST, FieldType.STRING, host.bytes(), host.offset(), host.length());
        if (record.attributes.get("service.name") instanceof String service)
            setIfPresent(event, LogEvent.SOURCE, service);
        setSeverity(event, record);
        if (addsLabels) setIfPresent(event, "severity_text", record.severityText);
        setIfPresent(event, "event_name", record.eventName);
        setId(event, "trace_id", record.traceIdHex);
        setId(event, "span_id", record.spanIdHex);
        request.add(time, origin);
    }

    private static void setSeverity(LogEvent event, OtlpRecord record) {
        if (record.severityNumber != OtlpSeverity.UNSPECIFIED)
            event.set("severity_number", FieldType.LONG, Long.toString(record.severityNumber));
        setIfPresent(
                event,
                "level",
                record.severityText.isBlank()
                        ? OtlpSeverity.level(record.severityNumber)
                        : record.severityText.toLowerCase(Locale.ROOT));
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
