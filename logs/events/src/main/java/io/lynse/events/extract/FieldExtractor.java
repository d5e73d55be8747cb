package io.lynse.events.extract;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.ReadableText;

import org.jspecify.annotations.Nullable;

/**
 * Extracts fields from text. Values are slices of the text wherever they are literal. ANSI escape
 * sequences are removed. If a name repeats, its last value that is not null wins. Fields beyond the
 * limits are skipped.
 */
public final class FieldExtractor {
    /** The maximum number of extracted fields per event. */
    public static final int FIELDS_MAX = 10_000;

    /** The maximum length of a field name, including the names of its parents. */
    public static final int NAME_BYTES_MAX = 256;

    private FieldExtractor() {}

    /**
     * Adds the members of a JSON object to an event that has no fields. All names are kept, also
     * the reserved ones.
     *
     * @return false if the text is not one valid JSON object; the event then has no fields
     */
    public static boolean json(byte[] bytes, int offset, int length, LogEvent event) {
        return json(bytes, offset, length, event, null);
    }

    static boolean json(
            byte[] bytes,
            int offset,
            int length,
            LogEvent event,
            JsonFlattener.@Nullable FieldListener listener) {
        var json = new JsonCursor(bytes, offset, length);
        if (json.peek() != JsonCursor.Kind.OBJECT) return false;
        try {
            new JsonFlattener(json, event, listener).readObject(0);
            json.expectEnd();
            return true;
        } catch (JsonSyntaxException invalid) {
            event.removeIf(field -> true);
            return false;
        }
    }

    /** Adds the {@code key=value} pairs of the text to the event, as strings. */
    public static void logfmt(byte[] bytes, int offset, int length, LogEvent event) {
        if (ReadableText.hasAnsi(bytes, offset, length)) {
            byte[] visible = ReadableText.withoutAnsi(bytes, offset, length);
            KeyValueScanner.scan(visible, 0, visible.length, event);
        } else {
            KeyValueScanner.scan(bytes, offset, offset + length, event);
        }
    }

    /** Sets a field, unless it would exceed the event's field limit. */
    public static void put(
            LogEvent event, String name, FieldType type, byte[] bytes, int offset, int length) {
        if (event.fieldCount() < FIELDS_MAX || event.find(name) != null)
            event.set(name, type, bytes, offset, length);
    }

    /** Copies the fields of {@code source} whose names the event does not have. */
    static void putAbsent(LogEvent event, LogEvent source) {
        for (int i = 0; i < source.fieldCount(); i++) {
            LogEvent.Field field = source.field(i);
            if (event.find(field.name()) == null)
                put(
                        event,
                        field.name(),
                        field.type(),
                        field.bytes(),
                        field.offset(),
                        field.length());
        }
    }

    /** Copies all fields of {@code source} to the event, within its field limit. */
    public static void putAll(LogEvent event, LogEvent source) {
        for (int i = 0; i < source.fieldCount(); i++) {
            LogEvent.Field field = source.field(i);
            put(event, field.name(), field.type(), field.bytes(), field.offset(), field.length());
        }
    }
}
