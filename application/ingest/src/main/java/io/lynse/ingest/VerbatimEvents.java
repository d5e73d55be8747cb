package io.lynse.ingest;

import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/**
 * Stores events in the form in which a query returns them, such as {@code
 * {"_time":"2026-03-04T09:15:02Z","_raw":"text","index":"app","n":3}}. Nothing is extracted,
 * trimmed or renamed, so a copied event equals its original even if the extraction rules differ.
 */
final class VerbatimEvents {
    private static final Set<String> TEXT_MEMBERS =
            Set.of(
                    LogEvent.TIME,
                    LogEvent.RAW,
                    LogEvent.INDEX,
                    LogEvent.HOST,
                    LogEvent.SOURCE,
                    LogEvent.SOURCE_TYPE);
    private static final TextSlice NO_TEXT = TextSlice.of("");

    /** The built-in fields and those of an OTLP record are added beyond the extraction's limit. */
    private static final int FIELDS_MAX = FieldExtractor.FIELDS_MAX + 16;

    private final EventCollector request;
    private final EventOrigin defaults;
    private final LogEvent extracted = new LogEvent();

    VerbatimEvents(EventCollector request, EventOrigin defaults) {
        this.request = request;
        this.defaults = defaults;
    }

    /** Adds the event of a JSON object, and returns null, or returns why the object is invalid. */
    @Nullable String add(TextSlice object) {
        try {
            return read(object.json());
        } catch (JsonSyntaxException invalid) {
            return "the item is not valid JSON: " + invalid.getMessage();
        } catch (InvalidIndexException invalidIndex) {
            return invalidIndex.reason();
        }
    }

    private @Nullable String read(JsonCursor json) throws InvalidIndexException {
        LogEvent event = request.start(NO_TEXT);
        EventOrigin origin = defaults;
        long time = EpochTimes.NONE;
        TextSlice raw = null;
        for (json.beginObject(); json.nextMember(); ) {
            if (json.textLength() == 0 || json.textLength() > FieldExtractor.NAME_BYTES_MAX) {
                return "a field name must have 1 to " + FieldExtractor.NAME_BYTES_MAX + " bytes";
            }
            String name = json.name();
            JsonCursor.Kind kind = json.peek();
            FieldType type = json.readValue();
            if (kind == JsonCursor.Kind.NULL) continue;
            if (kind == JsonCursor.Kind.OBJECT || kind == JsonCursor.Kind.ARRAY) {
                return name + " must be a string, a number or a boolean";
            }
            if (type != FieldType.STRING && TEXT_MEMBERS.contains(name)) {
                return name + " must be a string";
            }
            TextSlice text = TextSlice.of(json);
            switch (name) {
                case LogEvent.TIME -> time = nanos(text.text());
                case LogEvent.RAW -> raw = text;
                case LogEvent.INDEX -> origin = defaults.withIndex(text.text());
                default -> event.set(name, type, text.bytes(), text.offset(), text.length());
            }
            if (event.fieldCount() > FIELDS_MAX) return "the event has too many fields";
        }
        json.expectEnd();
        if (time == EpochTimes.NONE) {
            return "_time must be an RFC 3339 timestamp between the years 1678 and 2261";
        }
        // The line is empty if an OTLP record has no body.
        if (raw == null) return "_raw is missing";
        if (raw.length() > IngestLimits.LINE_BYTES_MAX) return IngestLimits.LINE_TOO_LONG;
        event.setRaw(raw.bytes(), raw.offset(), raw.length());
        shareTextWithLine(event);
        request.add(time, origin);
        return null;
    }

    /**
     * Turns each field that the extraction also finds into a slice of the line. No value changes,
     * but the text of a slice is stored and searched only once.
     */
    private void shareTextWithLine(LogEvent event) {
        extracted.reset(event.rawBytes(), event.rawOffset(), event.rawLength());
        request.parser().parse(extracted);
        for (int i = 0; i < extracted.fieldCount(); i++) {
            LogEvent.Field found = extracted.field(i);
            LogEvent.Field given = event.find(found.name());
            if (given != null
                    && event.offsetInRaw(found) >= 0
                    && given.value().equals(found.value())) {
                event.set(
                        found.name(), found.type(), found.bytes(), found.offset(), found.length());
            }
        }
    }

    private static long nanos(String timestamp) {
        try {
            return Duration.between(Instant.EPOCH, Instant.parse(timestamp)).toNanos();
        } catch (DateTimeException | ArithmeticException invalid) {
            return EpochTimes.NONE;
        }
    }
}
