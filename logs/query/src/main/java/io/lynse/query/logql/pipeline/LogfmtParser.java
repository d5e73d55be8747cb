package io.lynse.query.logql.pipeline;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The parser {@code logfmt}.
 *
 * @param keys the key of each label to extract; empty for all keys
 * @param strict whether a malformed pair ends the parsing with an error. Otherwise it is skipped.
 */
public record LogfmtParser(Map<String, String> keys, boolean strict, boolean keepsEmpty)
        implements PipelineStep {
    @Override
    public boolean apply(LabeledLine line) {
        var pairs = new LinkedHashMap<String, String>();
        String text = line.line();
        for (int at = 0; at < text.length(); ) {
            int end = text.charAt(at) <= ' ' ? at + 1 : readPair(text, at, pairs);
            if (end < 0 && strict) {
                line.fail("LogfmtParserErr", "the line has a malformed key=value pair");
                break;
            }
            at = Math.abs(end);
        }
        if (keys.isEmpty()) pairs.forEach(line::extract);
        keys.forEach(
                (name, key) -> line.set(line.extractedName(name), pairs.getOrDefault(key, "")));
        return true;
    }

    /** Returns the end of the pair, which is negated if the pair is malformed. */
    private int readPair(String text, int start, Map<String, String> pairs) {
        int keyEnd = wordEnd(text, start, "=\"");
        if (keyEnd == start || text.startsWith("\"", keyEnd)) return -wordEnd(text, keyEnd, "");
        int end = keyEnd;
        String value = "";
        if (text.startsWith("=\"", keyEnd)) {
            end += 2;
            while (end < text.length() && text.charAt(end) != '"')
                end += text.charAt(end) == '\\' ? 2 : 1;
            if (end >= text.length()) return -end;
            value = unquote(text.substring(keyEnd + 1, ++end));
            if (value == null) return -end;
        } else if (text.startsWith("=", keyEnd)) {
            end = wordEnd(text, keyEnd + 1, "=\"");
            if (end < text.length() && text.charAt(end) > ' ') return -wordEnd(text, end, "");
            value = text.substring(keyEnd + 1, end);
        }
        QueryWork.allocate(LabeledLine.LABEL_BYTES + 2L * (end - start));
        if (keepsEmpty || !value.isEmpty()) pairs.putIfAbsent(text.substring(start, keyEnd), value);
        return end;
    }

    private static int wordEnd(String text, int start, String stops) {
        int at = start;
        while (at < text.length() && text.charAt(at) > ' ' && stops.indexOf(text.charAt(at)) < 0)
            at++;
        return at;
    }

    private static @Nullable String unquote(String quoted) {
        byte[] bytes = quoted.getBytes(StandardCharsets.UTF_8);
        var json = new JsonCursor(bytes, 0, bytes.length);
        try {
            json.readValue();
            return json.text();
        } catch (JsonSyntaxException invalidEscape) {
            return null;
        }
    }
}
