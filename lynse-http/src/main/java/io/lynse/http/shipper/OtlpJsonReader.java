package io.lynse.http.shipper;

import io.lynse.http.ingest.TextSlice;
import io.lynse.query.extract.JsonCursor;
import io.lynse.query.extract.JsonSyntaxException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads an ExportLogsServiceRequest in OTLP's JSON encoding, one record at a time. Every member is
 * optional and may be null. Invalid input causes a {@link JsonSyntaxException}.
 */
final class OtlpJsonReader {
    private static final int NAME_BYTES_MAX = 32;
    private static final int NUMBER_LENGTH_MAX = 32;
    private static final Pattern SNAKE_CASE = Pattern.compile("_([a-z])");

    private OtlpJsonReader() {}

    private interface ElementHandler {
        /** Consumes the next value of the cursor. */
        void accept() throws IOException;
    }

    static void read(byte[] body, OtlpEvents events) throws IOException {
        var json = new JsonCursor(body, 0, body.length);
        forEach(json, "resourceLogs", () -> readResourceLogs(nextValue(json), events));
        json.expectEnd();
    }

    private static void readResourceLogs(TextSlice resourceLogs, OtlpEvents events)
            throws IOException {
        // The resource may be absent, or may follow its records.
        events.clearResource();
        JsonCursor members = resourceLogs.json();
        for (members.beginObject(); members.nextMember(); ) {
            boolean wanted = memberName(members).equals("resource");
            TextSlice value = nextValue(members);
            if (wanted)
                events.startResource(value.length(), () -> attributes(value.json(), "attributes"));
        }
        JsonCursor json = resourceLogs.json();
        forEach(
                json,
                "scopeLogs",
                () -> forEach(json, "logRecords", () -> readRecord(nextValue(json), events)));
    }

    private static void readRecord(TextSlice record, OtlpEvents events) throws IOException {
        events.addRecord(record.length(), () -> record(record.json()));
    }

    private static OtlpRecord record(JsonCursor json) throws IOException {
        var record = new OtlpRecord();
        for (json.beginObject(); json.nextMember(); ) {
            switch (memberName(json)) {
                case "timeUnixNano" -> record.timeUnixNano = integer(json);
                case "observedTimeUnixNano" -> record.observedTimeUnixNano = integer(json);
                case "severityText" -> record.severityText = text(json);
                case "traceId" -> record.traceIdHex = hex(text(json), 16);
                case "spanId" -> record.spanIdHex = hex(text(json), 8);
                case "body" -> record.body = value(json);
                case "attributes" -> {
                    for (json.beginArray(); json.nextElement(); )
                        readAttribute(json, record.attributes);
                }
                default -> json.readValue();
            }
        }
        return record;
    }

    private static Map<String, @Nullable Object> attributes(JsonCursor json, String member)
            throws IOException {
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        forEach(json, member, () -> readAttribute(json, attributes));
        return attributes;
    }

    private static void readAttribute(JsonCursor json, Map<String, @Nullable Object> attributes)
            throws IOException {
        String key = "";
        Object value = null;
        for (json.beginObject(); json.nextMember(); ) {
            switch (memberName(json)) {
                case "key" -> key = text(json);
                case "value" -> value = value(json);
                default -> json.readValue();
            }
        }
        attributes.put(key, value);
    }

    private static @Nullable Object value(JsonCursor json) throws IOException {
        Object value = null;
        for (json.beginObject(); json.nextMember(); ) {
            switch (memberName(json)) {
                case "stringValue", "bytesValue" -> value = text(json);
                case "boolValue" -> value = text(json).equals("true");
                case "intValue" -> value = integer(json);
                case "doubleValue" -> value = real(json);
                case "arrayValue" -> value = array(json);
                case "kvlistValue" -> value = attributes(json, "values");
                default -> json.readValue();
            }
        }
        return value;
    }

    private static List<@Nullable Object> array(JsonCursor json) throws IOException {
        List<@Nullable Object> values = new ArrayList<>();
        forEach(json, "values", () -> values.add(value(json)));
        return values;
    }

    /** Reads an object, and calls the handler for each element of the array with this name. */
    private static void forEach(JsonCursor json, String member, ElementHandler handler)
            throws IOException {
        for (json.beginObject(); json.nextMember(); ) {
            if (memberName(json).equals(member)) {
                for (json.beginArray(); json.nextElement(); ) handler.accept();
            } else {
                json.readValue();
            }
        }
    }

    /** Returns the member's name in camel case, or "" if its value is null. */
    private static String memberName(JsonCursor json) {
        if (json.peek() == JsonCursor.Kind.NULL || json.textLength() > NAME_BYTES_MAX) return "";
        String name = json.name();
        if (name.indexOf('_') < 0) return name;
        return SNAKE_CASE.matcher(name).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    /** Reads a 64-bit integer from a number or a string. JavaScript prints large ones as 1.7e18. */
    private static long integer(JsonCursor json) {
        String text = text(json);
        try {
            if (text.startsWith("-")) return Long.parseLong(text);
            if (text.chars().allMatch(Character::isDigit))
                return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
            if (text.length() <= NUMBER_LENGTH_MAX) return new BigDecimal(text).longValueExact();
        } catch (NumberFormatException | ArithmeticException invalid) {
            throw new JsonSyntaxException("expected a 64-bit integer");
        }
        throw new JsonSyntaxException("expected a 64-bit integer");
    }

    private static Object real(JsonCursor json) {
        try {
            return OtlpRecord.doubleValue(Double.parseDouble(text(json)));
        } catch (NumberFormatException invalid) {
            throw new JsonSyntaxException("doubleValue must be a number");
        }
    }

    /** Returns an id in lower-case hex. OTLP specifies hex, but protobuf's own JSON has base64. */
    private static String hex(String id, int bytes) {
        if (id.length() != (bytes + 2) / 3 * 4) return id.toLowerCase(Locale.ROOT);
        try {
            return HexFormat.of().formatHex(Base64.getDecoder().decode(id));
        } catch (IllegalArgumentException invalid) {
            throw new JsonSyntaxException("traceId and spanId must be hexadecimal");
        }
    }

    private static String text(JsonCursor json) {
        return nextValue(json).text();
    }

    private static TextSlice nextValue(JsonCursor json) {
        json.readValue();
        return TextSlice.of(json);
    }
}
