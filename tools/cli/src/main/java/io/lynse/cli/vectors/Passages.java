package io.lynse.cli.vectors;

import io.lynse.cli.client.TerminalText;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats the hits of a question as a numbered list of text passages. */
final class Passages {

    private static final int CHARS_MAX = 800;
    private static final Pattern WRAPPED_LINE = Pattern.compile("\\S.{0,95}(?= |$)|\\S{1,48}");

    private Passages() {}

    /** Returns whether every hit has text in the field. */
    static boolean canFormat(JsonNode items, String textField) {
        return items.path("fields").valueStream().allMatch(row -> row.path(textField).isString());
    }

    /** Returns lines that are safe for a terminal. */
    static List<String> lines(JsonNode items, String textField) {
        var lines = new ArrayList<String>();
        for (int i = 0; i < items.path("ids").size(); i++) {
            JsonNode fields = items.path("fields").path(i);
            String title = fields.path("path").stringValue(items.path("ids").path(i).asString());
            String heading = fields.path("heading").asString("");
            String text = fields.path(textField).asString("");
            if (!heading.isEmpty()) title += ": " + heading;
            if (text.startsWith(heading + "\n")) text = text.substring(heading.length());
            if (i > 0) lines.add("");
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "%d. %s (score %.4f)",
                            i + 1,
                            TerminalText.escape(title),
                            items.path("scores").path(i).asDouble()));
            String excerpt =
                    TerminalText.escape(HitRows.shorten(text.replaceAll("\\s+", " "), CHARS_MAX));
            WRAPPED_LINE
                    .matcher(excerpt)
                    .results()
                    .forEach(line -> lines.add("   " + line.group()));
        }
        return lines;
    }
}
