package io.lynse.ingest;

import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.events.extract.LineParser;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads items such as {@code {"event":"text","time":1700000000.5,"host":"h","fields":{"n":3}}},
 * which the JSON route and Splunk HEC share. Not thread-safe.
 */
public final class EventItems {
    /** Fluent Bit puts the time of a record into this member, before all other members. */
    private static final String DATE = "date";

    private static final Set<String> MEMBER_NAMES =
            Set.of("event", "time", "fields", "index", "host", "source", "sourcetype", DATE);

    private final EventCollector request;
    private final boolean acceptsRecords;
    private final EventOrigin defaults;
    private final @Nullable VerbatimEvents verbatim;
    private final LogEvent overrides = new LogEvent();
    private int count;
    private @Nullable Refusal firstRefusal;

    /** The objects that a route accepts. */
    public enum Form {
        ITEMS,
        /** An object that has no event, but has a member that items lack, is an event itself. */
        ITEMS_OR_RECORDS,
        /** See {@link VerbatimEvents}. */
        VERBATIM
    }

    /** A refused item, and its position in the body, counted from 0. */
    public record Refusal(int position, Cause cause) {}

    /** The causes of a refusal that HEC distinguishes. */
    public enum Cause {
        MISSING_EVENT,
        BLANK_EVENT,
        INVALID_INDEX,
        INVALID_DATA
    }

    private static final class ItemMembers {
        @Nullable TextSlice event;
        @Nullable TextSlice time;
        @Nullable TextSlice fields;
        @Nullable String index;
        @Nullable String host;
        @Nullable String source;
        @Nullable String sourceType;
        @Nullable TextSlice leadingDate;
        boolean hasOtherMembers;
    }

    public EventItems(EventCollector request, EventOrigin defaults, Form form) {
        verbatim = form == Form.VERBATIM ? new VerbatimEvents(request, defaults) : null;
        acceptsRecords = form == Form.ITEMS_OR_RECORDS;
        this.request = request;
        this.defaults = defaults;
    }

    /**
     * Reads the next item, and adds it to the request or counts it as failed.
     *
     * @throws JsonSyntaxException if no value follows, or if the body ends inside the value
     */
    public void readNext(BodyScanner body) throws IOException {
        if (body.peekToken() == '{') {
            body.nextObject();
            read(body.piece());
        } else {
            skipValue(body);
            refuse(Cause.INVALID_DATA, "an item must be an object such as {\"event\":\"text\"}");
        }
        count++;
    }

    /** Counts the current item as failed. */
    public void refuse(Cause cause, String reason) {
        if (firstRefusal == null) firstRefusal = new Refusal(count, cause);
        request.fail(reason);
    }

    public @Nullable Refusal firstRefusal() {
        return firstRefusal;
    }

    /** Skips a string, an array, or other text up to the next item. Nothing is validated. */
    private static void skipValue(BodyScanner body) throws IOException {
        int first = body.peekToken();
        if (first < 0 || first == ',' || first == ']')
            throw new JsonSyntaxException("expected an object");
        if (first != '"' && first != '[') {
            do {
                nextToken(body);
            } while (body.peekToken() >= 0 && ",]{".indexOf(body.peekToken()) < 0);
            return;
        }
        int depth = 0;
        boolean inString = false;
        do {
            int token = nextToken(body);
            if (token == '"') {
                inString = !inString;
            } else if (inString) {
                if (token == '\\') nextToken(body);
            } else if (token == '[') {
                depth++;
            } else if (token == ']') {
                depth--;
            }
        } while (inString || depth > 0);
    }

    private static int nextToken(BodyScanner body) throws IOException {
        int token = body.peekToken();
        if (token < 0) throw new JsonSyntaxException("the body ends inside a value");
        body.skipToken((char) token);
        return token;
    }

    private void read(@Nullable TextSlice object) {
        if (object == null) {
            refuse(Cause.INVALID_DATA, IngestLimits.ITEM_TOO_LARGE);
            return;
        }
        if (verbatim != null) {
            String problem = verbatim.add(object);
            if (problem != null) refuse(Cause.INVALID_DATA, problem);
            return;
        }
        ItemMembers item;
        try {
            item = members(object.json());
        } catch (JsonSyntaxException invalid) {
            refuse(Cause.INVALID_DATA, "the item is not valid JSON: " + invalid.getMessage());
            return;
        }
        boolean hasEvent = item.event != null && item.event.length() > 0;
        if (acceptsRecords && item.hasOtherMembers && !hasEvent) {
            addRecord(object);
        } else if (item.event == null) {
            refuse(Cause.MISSING_EVENT, "event is missing");
        } else if (item.event.length() == 0) {
            refuse(Cause.BLANK_EVENT, "event is empty");
        } else if (item.event.length() > IngestLimits.LINE_BYTES_MAX) {
            refuse(Cause.INVALID_DATA, IngestLimits.LINE_TOO_LONG);
        } else {
            add(item.event, item, object);
        }
    }

    private static ItemMembers members(JsonCursor json) {
        var item = new ItemMembers();
        json.beginObject();
        for (boolean first = true; json.nextMember(); first = false) {
            String name = json.name();
            boolean absent = json.peek() == JsonCursor.Kind.NULL;
            json.readValue();
            if (absent) continue;
            switch (name) {
                case "event" -> item.event = TextSlice.of(json).trim();
                case "time" -> item.time = TextSlice.of(json).trim();
                case "fields" -> item.fields = TextSlice.of(json);
                case "index" -> item.index = json.text();
                case "host" -> item.host = json.text();
                case "source" -> item.source = json.text();
                case "sourcetype" -> item.sourceType = json.text();
                default -> {
                    item.hasOtherMembers = true;
                    if (first && name.equals(DATE)) item.leadingDate = TextSlice.of(json);
                }
            }
        }
        json.expectEnd();
        return item;
    }

    private void addRecord(TextSlice object) {
        if (object.length() > IngestLimits.LINE_BYTES_MAX) {
            refuse(Cause.INVALID_DATA, IngestLimits.LINE_TOO_LONG);
        } else {
            request.add(request.parser().parse(request.start(object)), defaults);
        }
    }

    private void add(TextSlice raw, ItemMembers item, TextSlice object) {
        EventOrigin origin;
        try {
            origin = defaults.with(item.index, item.host, item.source, item.sourceType);
        } catch (InvalidIndexException invalid) {
            refuse(Cause.INVALID_INDEX, invalid.reason());
            return;
        }
        LogEvent event = request.start(raw);
        long time = request.parser().parse(event);
        TextSlice date = item.leadingDate;
        if (acceptsRecords && date != null) {
            // The item is a record of Fluent Bit in which the application has a member "event".
            addOtherMembers(event, object);
            if (time == EpochTimes.NONE)
                time = request.parser().parseTime(date.bytes(), date.offset(), date.length());
        }
        TextSlice text = item.time;
        if (text != null && text.length() > 0) {
            long given = request.parser().parseTime(text.bytes(), text.offset(), text.length());
            if (given == EpochTimes.NONE) {
                refuse(
                        Cause.INVALID_DATA,
                        "time must be an epoch number or a timestamp between the years 1678 and"
                                + " 2261");
                return;
            }
            // A client with a numeric time member sends 0 if the time is not set.
            if (given != 0) time = given;
        }
        if (item.fields != null && !override(event, item.fields)) {
            refuse(Cause.INVALID_DATA, "fields must be an object");
            return;
        }
        request.add(time, origin);
    }

    private void addOtherMembers(LogEvent event, TextSlice object) {
        overrides.reset(object.bytes(), object.offset(), object.length());
        if (!FieldExtractor.json(object.bytes(), object.offset(), object.length(), overrides))
            return;
        Set<String> nested = nestedItemMembers(object.json());
        // A member such as "host.name" is not part of the member "host".
        overrides.removeIf(field ->
                MEMBER_NAMES.contains(field.name())
                        || nested.contains(field.name().split("\\.", 2)[0]));
        LineParser.assignBuiltIns(overrides);
        overrides.removeIf(field -> event.find(field.name()) != null);
        FieldExtractor.putAll(event, overrides);
    }

    /** Returns the names of an item's own members that are objects or arrays. */
    private static Set<String> nestedItemMembers(JsonCursor json) {
        var names = new HashSet<String>();
        for (json.beginObject(); json.nextMember(); ) {
            String name = json.name();
            JsonCursor.Kind kind = json.peek();
            json.readValue();
            if (MEMBER_NAMES.contains(name)
                    && (kind == JsonCursor.Kind.OBJECT || kind == JsonCursor.Kind.ARRAY))
                names.add(name);
        }
        return names;
    }

    private boolean override(LogEvent event, TextSlice fields) {
        overrides.reset(fields.bytes(), fields.offset(), fields.length());
        if (!FieldExtractor.json(fields.bytes(), fields.offset(), fields.length(), overrides))
            return false;
        LineParser.assignBuiltIns(overrides);
        FieldExtractor.putAll(event, overrides);
        return true;
    }
}
