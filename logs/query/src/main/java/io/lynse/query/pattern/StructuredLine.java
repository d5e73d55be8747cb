package io.lynse.query.pattern;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the members of a JSON object or of a logfmt line. */
final class StructuredLine {
    private static final List<String> MESSAGE_NAMES =
            List.of("message", "msg", "Message", "MESSAGE", "@m", "log", "body", "event", "text");
    private static final int MEMBERS_MAX = 1000;
    private static final int NAME_CHARS_MAX = 200;

    private StructuredLine() {}

    /** Returns the members by dotted name, or null if the text is not a JSON object. */
    static @Nullable SortedMap<String, String> json(String text) {
        if (!text.startsWith("{") || !text.endsWith("}")) return null;
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        var cursor = new JsonCursor(bytes, 0, bytes.length);
        SortedMap<String, String> members = new TreeMap<>();
        try {
            readObject(cursor, "", members);
            cursor.expectEnd();
        } catch (JsonSyntaxException notJson) {
            return null;
        }
        return members;
    }

    private static void readObject(JsonCursor cursor, String prefix, Map<String, String> members) {
        for (cursor.beginObject(); cursor.nextMember(); ) {
            String name = prefix + cursor.text();
            JsonCursor.Kind kind = cursor.peek();
            if (kind == JsonCursor.Kind.OBJECT && name.length() < NAME_CHARS_MAX) {
                readObject(cursor, name + ".", members);
                continue;
            }
            cursor.readValue();
            if (members.size() < MEMBERS_MAX || MESSAGE_NAMES.contains(name))
                members.put(
                        name,
                        kind == JsonCursor.Kind.STRING || kind == JsonCursor.Kind.BOOLEAN
                                ? cursor.text()
                                : Words.WILDCARD);
        }
    }

    /** Returns the first usual message member that has a word, or null. */
    static @Nullable String message(Map<String, String> members) {
        for (String name : MESSAGE_NAMES) {
            String value = members.get(name);
            if (value != null && Words.hasLetter(value)) return value;
        }
        return null;
    }

    /**
     * Returns the quoted {@code msg} or {@code message} of a line that starts with a pair, or with
     * a time and a pair.
     */
    static @Nullable String logfmtMessage(String line) {
        int first =
                !line.isEmpty() && Character.isDigit(line.charAt(0)) ? line.indexOf(' ') + 1 : 0;
        int at = first;
        while (at < line.length()
                && (Character.isLetter(line.charAt(at)) || line.charAt(at) == '_')) at++;
        if (at == first || !line.startsWith("=", at)) return null;
        for (String key : List.of("msg=\"", "message=\"")) {
            int start = line.startsWith(key) ? 0 : line.indexOf(" " + key) + 1;
            if (!line.startsWith(key, start)) continue;
            int from = start + key.length();
            int to = from;
            while (to < line.length() && line.charAt(to) != '"')
                to += line.charAt(to) == '\\' ? 2 : 1;
            String message = line.substring(from, Math.min(to, line.length()));
            if (Words.hasLetter(message)) return message;
        }
        return null;
    }
}
