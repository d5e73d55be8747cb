package io.lynse.query.format;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The event formats of security products: a header with {@code |} between its fields, and then
 * pairs of {@code key=value}. A syslog header can precede an event.
 */
public enum SecurityEventFormat implements LogFormat {
    /** ArcSight's Common Event Format. A value can contain spaces, and ends at the next key. */
    CEF,
    /** QRadar's Log Event Extended Format. Version 2 can name the delimiter of its pairs. */
    LEEF;

    private static final List<String> CEF_HEADER =
            List.of(
                    "cef_version",
                    "device_vendor",
                    "device_product",
                    "device_version",
                    "signature_id",
                    "name",
                    "severity");
    private static final List<String> LEEF_HEADER =
            List.of(
                    "leef_version",
                    "device_vendor",
                    "device_product",
                    "device_version",
                    "event_id");
    private static final Pattern CEF_START = Pattern.compile("(?i)(?<!\\w)CEF: ?(?=\\d)");
    private static final Pattern LEEF_START = Pattern.compile("(?i)(?<!\\w)LEEF: ?(?=\\d)");

    /** A key starts a word, so the search reads each word once. */
    private static final Pattern CEF_KEY = Pattern.compile("(?<!\\S)([\\w.\\[\\]-]++)=");

    private static final Pattern LEEF_DELIMITER =
            Pattern.compile("(?:0?[xX](\\p{XDigit}{2,4})|([^=|]))?\\|");

    @Override
    public List<String> fields() {
        return this == CEF ? CEF_HEADER : LEEF_HEADER;
    }

    @Override
    public boolean hasOtherFields() {
        return true;
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        Matcher marker = (this == CEF ? CEF_START : LEEF_START).matcher(text);
        if (!marker.find()) return;
        var header = new ArrayList<String>();
        int at = marker.end();
        while (header.size() < fields().size()) {
            if (at > text.length()) return;
            int start = at;
            while (at < text.length() && text.charAt(at) != '|')
                at += text.charAt(at) == '\\' && at + 1 < text.length() ? 2 : 1;
            header.add(unescape(text.substring(start, at++), "|\\"));
        }
        for (int i = 0; i < header.size(); i++) {
            String name = fields().get(i);
            fields.accept(
                    name,
                    i == 0 || name.equals("severity")
                            ? Fields.typed(header.get(i))
                            : header.get(i));
        }
        if (at >= text.length()) return;
        if (this == CEF) readCefPairs(text.substring(at), fields);
        else readLeefPairs(text.substring(at), fields);
    }

    private static void readCefPairs(String pairs, BiConsumer<String, Object> fields) {
        Matcher key = CEF_KEY.matcher(pairs);
        for (boolean found = key.find(); found; ) {
            String name = key.group(1);
            int start = key.end();
            found = key.find();
            String value = pairs.substring(start, found ? key.start() : pairs.length());
            fields.accept(name, Fields.typed(unescape(value.strip(), "=\\nr")));
        }
    }

    private static void readLeefPairs(String pairs, BiConsumer<String, Object> fields) {
        String delimiter = "\t";
        int at = 0;
        Matcher named = LEEF_DELIMITER.matcher(pairs);
        if (named.lookingAt()) {
            at = named.end();
            if (named.group(1) != null)
                delimiter = Character.toString(Integer.parseInt(named.group(1), 16));
            else if (named.group(2) != null) delimiter = named.group(2);
        }
        while (at < pairs.length()) {
            String pair = pairs.substring(at, Fields.endOfPart(pairs, delimiter, at));
            at += pair.length() + delimiter.length();
            int equals = pair.indexOf('=');
            String key = equals < 0 ? "" : pair.substring(0, equals).strip();
            if (!key.isEmpty())
                fields.accept(key, Fields.typed(pair.substring(equals + 1).strip()));
        }
    }

    /** Decodes each backslash that precedes one of the given characters. */
    private static String unescape(String text, String escaped) {
        var decoded = new StringBuilder(text.length());
        int at = 0;
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == '\\' && at < text.length() && escaped.indexOf(text.charAt(at)) >= 0) {
                next = text.charAt(at++);
                if (next == 'n') next = '\n';
                if (next == 'r') next = '\r';
            }
            decoded.append(next);
        }
        return decoded.toString();
    }
}
