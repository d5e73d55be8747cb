package io.lynse.shippers.loki;

import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.events.extract.LineParser;
import io.lynse.ingest.TextSlice;
import io.lynse.shippers.protocol.JsonOutline;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Reads a push request in JSON, one entry at a time. Older libraries send the second form.
 *
 * <pre>{@code
 * {"streams": [{"stream": {"job": "a"}, "values": [["NANOSECONDS", "line", {"trace_id": "b"}]]}]}
 * {"streams": [{"labels": "{job=\"a\"}", "entries": [{"ts": "RFC 3339", "line": "line"}]}]}
 * }</pre>
 */
final class PushJsonReader {
    private static final int NAME_BYTES_MAX = 32;
    private static final String UNKNOWN_MEMBER = "";
    private static final Set<String> REQUEST_MEMBERS = Set.of("streams");
    private static final Set<String> STREAM_MEMBERS =
            Set.of("stream", "labels", "values", "entries");
    private static final Set<String> ENTRY_MEMBERS = Set.of("ts", "line", "structuredMetadata");

    /** Replaces the text of a member that was read in place. No JSON value is empty. */
    private static final TextSlice ALREADY_READ = TextSlice.of("");

    private static final TextSlice NO_LABELS = TextSlice.of("{}");
    private static final String ENTRY_SHAPE =
            "expected [timestamp, line] or [timestamp, line, metadata]";

    private final PushEvents events;
    private final LineParser parser;

    PushJsonReader(PushEvents events, LineParser parser) {
        this.events = events;
        this.parser = parser;
    }

    /**
     * Reads the request.
     *
     * @throws JsonSyntaxException if the structure around the entries is invalid
     */
    void read(byte[] body) throws IOException {
        var json = new JsonOutline(new TextSlice(body, 0, body.length), events.pacer());
        var members = new HashMap<String, TextSlice>();
        json.forEachMember(member -> {
            String name = nameOf(member, REQUEST_MEMBERS);
            if (name.equals("streams")) {
                putOnce(members, name, ALREADY_READ);
                json.forEachElement(() -> readStream(json));
            } else {
                putOnce(members, name, json.nextValue());
            }
        });
        json.expectEnd();
        if (!members.containsKey("streams"))
            throw new JsonSyntaxException("the member streams is missing");
    }

    private void readStream(JsonOutline json) throws IOException {
        var members = new HashMap<String, TextSlice>();
        json.forEachMember(member -> {
            String name = nameOf(member, STREAM_MEMBERS);
            TextSlice labels = members.get("stream");
            // In the usual order of the members, the entries need no second pass.
            if (labels != null && name.equals("values")) {
                putOnce(members, name, ALREADY_READ);
                readEntries(labels, json);
            } else {
                putOnce(members, name, json.nextValue());
            }
        });
        TextSlice list = members.getOrDefault("values", members.get("entries"));
        if (list == null) {
            // Go encodes an empty list as null. An unknown member could be a misspelled list.
            if (!members.containsKey(UNKNOWN_MEMBER)) return;
            throw new JsonSyntaxException("a stream has no member values");
        }
        if (list.length() == 0) return;
        readEntries(
                members.getOrDefault("stream", members.getOrDefault("labels", NO_LABELS)),
                json.open(list));
    }

    private void readEntries(TextSlice labels, JsonOutline entries) throws IOException {
        events.startStream(labels.length(), () -> labels(labels.repair().json()));
        entries.forEachElement(() -> {
            TextSlice entry = entries.nextValue();
            if (isNull(entry)) return;
            events.addEntry(entry.length(), () -> entry(entry.repair()));
        });
    }

    private static boolean isNull(TextSlice value) {
        return value.bytes()[value.offset()] == 'n'
                && value.trim().length() == 4
                && value.trim().text().equals("null");
    }

    private PushEntry entry(TextSlice text) throws IOException {
        JsonCursor json = text.json();
        if (json.peek() == JsonCursor.Kind.OBJECT) return objectEntry(text);
        json.beginArray();
        if (!json.nextElement()) throw new InvalidPushException(ENTRY_SHAPE);
        long time = time(json);
        if (!json.nextElement()) throw new InvalidPushException(ENTRY_SHAPE);
        TextSlice line = text(json);
        if (!json.nextElement()) return new PushEntry(time, line);
        LabelSet metadata = labels(json);
        if (json.nextElement()) throw new InvalidPushException(ENTRY_SHAPE);
        return new PushEntry(time, line, metadata.values());
    }

    private PushEntry objectEntry(TextSlice text) throws IOException {
        var members = new HashMap<String, TextSlice>();
        var json = new JsonOutline(text, events.pacer());
        json.forEachMember(
                member -> putOnce(members, nameOf(member, ENTRY_MEMBERS), json.nextValue()));
        TextSlice time = members.get("ts");
        TextSlice line = members.get("line");
        if (time == null || line == null) throw new InvalidPushException(ENTRY_SHAPE);
        TextSlice metadata = members.get("structuredMetadata");
        if (metadata == null) return new PushEntry(time(time.json()), text(line.json()));
        return new PushEntry(
                time(time.json()), text(line.json()), labels(metadata.json()).values());
    }

    private long time(JsonCursor json) {
        TextSlice text = text(json);
        if (text.length() == 1 && text.bytes()[text.offset()] == '0') return 0;
        long time = parser.parseTime(text.bytes(), text.offset(), text.length());
        if (time == EpochTimes.NONE)
            throw new InvalidPushException(
                    "the timestamp must be nanoseconds since 1970, as a string");
        return time;
    }

    private static LabelSet labels(JsonCursor json) {
        if (json.peek() != JsonCursor.Kind.OBJECT) {
            TextSlice text = text(json);
            // PHP and Lua encode an empty map as an array.
            return text.text().equals("[]") ? new LabelSet() : LabelText.parse(text);
        }
        var labels = new LabelSet();
        for (json.beginObject(); json.nextMember(); ) labels.put(json.text(), text(json));
        return labels;
    }

    /** Returns a string's content, nothing for null, and the JSON text of any other value. */
    private static TextSlice text(JsonCursor json) {
        boolean isNull = json.peek() == JsonCursor.Kind.NULL;
        json.readValue();
        return isNull ? TextSlice.of("") : TextSlice.of(json);
    }

    /** Returns a member's name, or {@link #UNKNOWN_MEMBER}. */
    private static String nameOf(JsonCursor member, Set<String> known) {
        if (member.textLength() > NAME_BYTES_MAX) return UNKNOWN_MEMBER;
        String name = member.name();
        return known.contains(name) ? name : UNKNOWN_MEMBER;
    }

    private static void putOnce(Map<String, TextSlice> members, String name, TextSlice value) {
        if (members.put(name, value) != null && !name.equals(UNKNOWN_MEMBER))
            throw new JsonSyntaxException("the member " + name + " is repeated");
    }
}
