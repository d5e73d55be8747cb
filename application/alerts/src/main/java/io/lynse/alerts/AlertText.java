package io.lynse.alerts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the values of a result row to labels and annotations. */
final class AlertText {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([^{}]*)}}");

    private AlertText() {}

    static List<String> placeholders(String template) {
        return PLACEHOLDER
                .matcher(template)
                .results()
                .map(found -> found.group(1).strip())
                .toList();
    }

    /** Replaces the placeholders in one pass, so event text is never read as a template. */
    static String expand(String template, Map<String, Object> fields) {
        int charsMax = AlertRule.ANNOTATION_CHARS_MAX;
        return abridge(
                PLACEHOLDER
                        .matcher(template)
                        .replaceAll(found ->
                                Matcher.quoteReplacement(
                                        abridge(field(fields, found.group(1).strip()), charsMax))),
                charsMax);
    }

    /** Returns the text of a field, or an empty string if the row lacks it. */
    static String field(Map<String, Object> row, String name) {
        Object value = row.getOrDefault(name, row.get(Row.resolveAlias(name)));
        return value == null ? "" : Values.text(value);
    }

    static String labelName(String column) {
        return column.replaceAll("\\W", "_").replaceFirst("^(?=\\d|$)", "_");
    }

    /** A shortened value ends with a hash, so that different groups remain different alerts. */
    static String labelValue(String text) {
        return labelValue(text, AlertRule.LABEL_CHARS_MAX);
    }

    static String labelValue(String text, int charsMax) {
        String suffix = text.length() > charsMax ? hash(text) : "";
        return abridge(text, charsMax - suffix.length()) + suffix;
    }

    /** Shortens a text, and replaces unpaired surrogates, which a receiver may reject. */
    static String abridge(String text, int charsMax) {
        String kept = text.length() <= charsMax ? text : text.substring(0, charsMax - 3) + "...";
        return new String(kept.getBytes(UTF_8), UTF_8);
    }

    static String hash(String text) {
        return HexFormat.of()
                .toHexDigits(
                        UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits());
    }
}
