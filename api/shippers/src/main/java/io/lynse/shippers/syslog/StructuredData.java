package io.lynse.shippers.syslog;

import io.lynse.events.extract.FieldExtractor;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the structured data of RFC 5424, section 6.3. */
final class StructuredData {
    private static final Pattern ID_OR_PARAMETER =
            Pattern.compile(
                    "\\[([^\\s\\]@\"]*+)| ([^\\s=\\]\"]++)=\"((?:[^\"\\\\]++|\\\\.)*+)\"",
                    Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\\\]])");

    /**
     * A UTF-16 unit takes at most three bytes in UTF-8. The RFC's longest name has 65 characters.
     */
    private static final int NAME_CHARS_MAX = FieldExtractor.NAME_BYTES_MAX / 3;

    private StructuredData() {}

    /**
     * Returns {@code order.id} for {@code [order@32473 id="7"]}. The values of a repeated parameter
     * are joined with commas.
     */
    static Map<String, String> parse(String data) {
        var values = new LinkedHashMap<String, StringJoiner>();
        String id = "";
        Matcher token = ID_OR_PARAMETER.matcher(data);
        while (values.size() < FieldExtractor.FIELDS_MAX && token.find()) {
            if (token.group(1) != null) {
                id = token.group(1);
            } else if (id.length() + token.group(2).length() < NAME_CHARS_MAX) {
                values.computeIfAbsent(id + "." + token.group(2), _ -> new StringJoiner(","))
                        .add(ESCAPE.matcher(token.group(3)).replaceAll("$1"));
            }
        }
        var fields = new LinkedHashMap<String, String>();
        values.forEach((name, joined) -> fields.put(name, joined.toString()));
        return fields;
    }
}
