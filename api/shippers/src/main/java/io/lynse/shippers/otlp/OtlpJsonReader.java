package io.lynse.shippers.otlp;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.ingest.TextSlice;
import io.lynse.shippers.protocol.JsonOutline;
import io.lynse.shippers.protocol.JsonOutline.ElementHandler;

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
 * optional and may be null. A {@link JsonSyntaxException} means that the structure around the
 * records is invalid.
 */
final class OtlpJsonReader {
    private static final int NAME_BYTES_MAX = 32;
    private static final int NUMBER_LENGTH_MAX = 32;
    private static final String INVALID_TIME = "a time must be nanoseconds, as a 64-bit integer";
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+={1,2}");
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");
    private static final Pattern SNAKE_CASE = Pattern.compile("_([a-z])");

    /** The first unknown member outside the records, resources and scopes. */
    private @Nullable String unknownMember;

    private OtlpJsonReader() {}

    private interface Handler<T> {
        void accept(T value) throws IOException;
    }

    /** An object with a list, and with a header that applies to each element of the list. */
    private static final class Group {
        boolean hasHeader;
        @Nullable TextSlice listBeforeHeader;
    }

    /** Reads the request, and returns the name of an unknown member around the records, or null. */
    static @Nullable String read(byte[] body, OtlpEvents events) throws IOException {
        var reader = new OtlpJsonReader();
        var json = new JsonOutline(new TextSlice(body, 0, body.length), events.pacer());
        json.forEachMember(member -> {
            String name = camelCase(member);
            if (name.equals("resourceLogs")) {
                json.forEachElement(() -> reader.readResourceLogs(json, events));
            } else {
                reader.skipMember(json, name);
            }
        });
        json.expectEnd();
        return reader.unknownMember;
    }

    private void skipMember(JsonOutline json, String name) {
        if (unknownMember == null && !name.equals("schemaUrl")) unknownMember = name;
        json.nextValue();
    }

    private void readResourceLogs(JsonOutline json, OtlpEvents events) throws IOException {
        events.clearResource();
        readGroup(
                json,
                "resource",
                text ->
                        events.startResource(
                                text.length(), () -> attributes(text.json(), "attributes")),
                "scopeLogs",
                list -> readScopeLogs(list, events));
    }

    private void readScopeLogs(JsonOutline json, OtlpEvents events) throws IOException {
        events.clearScope();
        readGroup(
                json,
                "scope",
                text -> events.startScope(text.length(), () -> scope(text.json())),
                "logRecords",
                list -> {
                    TextSlice record = list.nextValue();
                    events.addRecord(record.length(), () -> record(record.json()));
                });
    }

    /** Reads the header, if there is one, before the elements, whatever the order of members. */
    private void readGroup(
            JsonOutline json,
            String headerName,
            Handler<TextSlice> header,
            String listName,
            Handler<JsonOutline> element)
            throws IOException {
        var group = new Group();
        json.forEachMember(member -> {
            String name = camelCase(member);
            if (name.equals(headerName)) {
                header.accept(json.nextValue());
                group.hasHeader = true;
            } else if (!name.equals(listName)) {
                skipMember(json, name);
            } else if (group.hasHeader) {
                json.forEachElement(() -> element.accept(json));
            } else if (group.listBeforeHeader == null) {
                group.listBeforeHeader = json.nextValue();
            } else {
                throw new JsonSyntaxException(listName + " is repeated");
            }
        });
        if (group.listBeforeHeader == null) return;
        var list = json.open(group.listBeforeHeader);
        list.forEachElement(() -> element.accept(list));
    }

    private static Map<String, @Nullable Object> scope(JsonCursor json) throws IOException {
        String name = "";
        String version = "";
        Map<String, @Nullable Object> attributes = new LinkedHashMap<>();
        for (json.beginObject(); json.nextMember(); ) {
            switch (memberName(json)) {
                case "name" -> name = text(json);
                case "version" -> version = text(json);
                case "attributes" -> {
                    for (json.beginArray(); json.nextElement(); ) readAttribute(json, attributes);
                }
                default -> json.readValue();
            }
        }
        return OtlpEvents.scopeMembers(name, version, attributes);
    }

    private static OtlpRecord record(JsonCursor json) throws IOException {
        var record = new OtlpRecord();
        for (json.beginObject(); json.nextMember(); ) {
            switch (memberName(json)) {
                case "timeUnixNano" -> record.timeUnixNano = time(json);
                case "observedTimeUnixNano" -> record.observedTimeUnixNano = time(json);
                case "severityNumber" -> record.severityNumber = severity(text(json));
                case "eventName" -> record.eventName = text(json);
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
                case "intValue" -> value = integer(text(json));
                case "doubleValue" -> value = real(text(json));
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
        return json.peek() == JsonCursor.Kind.NULL ? "" : camelCase(json);
    }

    private static String camelCase(JsonCursor json) {
        if (json.textLength() > NAME_BYTES_MAX) return "";
        String name = json.name();
        if (name.indexOf('_') < 0) return name;
        return SNAKE_CASE.matcher(name).replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT));
    }

    /** Reads an unsigned 64-bit time. JavaScript prints a large number as 1.7e18. */
    private static long time(JsonCursor json) {
        String text = text(json);
        try {
            if (text.startsWith("-")) return Long.parseLong(text);
            if (text.chars().allMatch(Character::isDigit))
                return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
            if (text.length() <= NUMBER_LENGTH_MAX) return new BigDecimal(text).longValueExact();
        } catch (NumberFormatException | ArithmeticException invalid) {
            throw new JsonSyntaxException(INVALID_TIME);
        }
        throw new JsonSyntaxException(INVALID_TIME);
    }

    /** OTLP specifies the number, but protobuf's own JSON has the name of the enum value. */
    private static long severity(String text) {
        boolean numeric = !text.isEmpty() && Character.isDigit(text.charAt(0));
        return numeric && integer(text) instanceof Long number ? number : OtlpSeverity.number(text);
    }

    /** Returns a Long if the value fits. A larger integer keeps its digits as a string. */
    private static Object integer(String text) {
        if (text.isEmpty()) return 0L;
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notPlain) {
            if (INTEGER.matcher(text).matches()) return text;
        }
        try {
            return text.length() > NUMBER_LENGTH_MAX
                    ? real(text)
                    : (Object) new BigDecimal(text).longValueExact();
        } catch (NumberFormatException | ArithmeticException notLong) {
            return real(text);
        }
    }

    private static Object real(String text) {
        try {
            return OtlpRecord.doubleValue(Double.parseDouble(text));
        } catch (NumberFormatException invalid) {
            throw new JsonSyntaxException("intValue and doubleValue must be numbers");
        }
    }

    /**
     * Returns an id in lower-case hex. OTLP specifies hex, but protobuf's own JSON has base64. Any
     * other id is kept in lower case.
     */
    private static String hex(String id, int bytes) {
        if (id.length() == (bytes + 2) / 3 * 4 && BASE64.matcher(id).matches())
            return HexFormat.of().formatHex(Base64.getDecoder().decode(id));
        return id.toLowerCase(Locale.ROOT);
    }

    private static String text(JsonCursor json) {
        json.readValue();
        return json.text();
    }
}
