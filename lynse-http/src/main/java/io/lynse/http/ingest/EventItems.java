package io.lynse.http.ingest;

import io.lynse.http.error.HttpRejection;
import io.lynse.query.event.LogEvent;
import io.lynse.query.extract.EpochTimes;
import io.lynse.query.extract.FieldExtractor;
import io.lynse.query.extract.JsonCursor;
import io.lynse.query.extract.LineParser;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Reads items such as {@code {"event":"text","time":1700000000.5,"host":"h","fields":{"n":3}}},
 * which the JSON route and Splunk HEC share. Not thread-safe.
 */
public final class EventItems {
    private final IngestRequest request;
    private final EventOrigin defaults;
    private final LogEvent overrides = new LogEvent();

    private static final class ItemMembers {
        @Nullable TextSlice event;
        @Nullable TextSlice time;
        @Nullable TextSlice fields;
        @Nullable String index;
        @Nullable String host;
        @Nullable String source;
        @Nullable String sourceType;
    }

    public EventItems(IngestRequest request, EventOrigin defaults) {
        this.request = request;
        this.defaults = defaults;
    }

    /**
     * Reads the next item, and adds it to the request or counts it as failed.
     *
     * @throws JsonSyntaxException if no valid JSON object follows
     */
    public void readNext(BodyScanner body) throws IOException {
        body.nextObject();
        TextSlice item = body.piece();
        String failure = item == null ? IngestLimits.ITEM_TOO_LARGE : add(members(item.json()));
        if (failure != null) request.fail(failure);
    }

    private static ItemMembers members(JsonCursor json) {
        var item = new ItemMembers();
        for (json.beginObject(); json.nextMember(); ) {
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
                default -> {}
            }
        }
        json.expectEnd();
        return item;
    }

    /** Returns why the item is refused, or null if it was added. */
    private @Nullable String add(ItemMembers item) {
        TextSlice raw = item.event;
        if (raw == null || raw.length() == 0) return "event is missing or empty";
        if (raw.length() > IngestLimits.LINE_BYTES_MAX) return IngestLimits.LINE_TOO_LONG;
        EventOrigin origin;
        try {
            origin = defaults.with(item.index, item.host, item.source, item.sourceType);
        } catch (HttpRejection invalid) {
            return invalid.reason();
        }
        LogEvent event = request.start(raw);
        long time = request.parser().parse(event);
        TextSlice given = item.time;
        if (given != null && given.length() > 0) {
            time = request.parser().parseTime(given.bytes(), given.offset(), given.length());
            if (time == EpochTimes.NONE)
                return "time must be epoch seconds between the years 1678 and 2261";
        }
        if (item.fields != null && !override(event, item.fields)) return "fields must be an object";
        request.add(time, origin);
        return null;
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
