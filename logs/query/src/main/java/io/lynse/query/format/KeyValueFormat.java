package io.lynse.query.format;

import io.lynse.query.budget.QueryWork;

import java.util.List;
import java.util.function.BiConsumer;

/**
 * Pairs of a key and a value. Whitespace around a key or an unquoted value is removed. In a quoted
 * value, a backslash escapes the quote and itself.
 *
 * @param delimiters the characters that separate pairs
 * @param assigners the characters that separate a key from its value
 * @param typed whether a value can be a number or a boolean
 */
public record KeyValueFormat(String delimiters, String assigners, char quote, boolean typed)
        implements LogFormat {
    public static final KeyValueFormat LOGFMT = new KeyValueFormat(" \t\r\n", "=", '"');

    public KeyValueFormat(String delimiters, String assigners, char quote) {
        this(delimiters, assigners, quote, true);
    }

    @Override
    public List<String> fields() {
        return List.of();
    }

    @Override
    public boolean hasOtherFields() {
        return true;
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        int at = 0;
        while (at < text.length()) {
            int start = at;
            while (at < text.length() && !isDelimiter(text, at) && !isAssigner(text, at)) at++;
            if (at == text.length() || !isAssigner(text, at)) {
                at++;
                continue;
            }
            String key = text.substring(start, at++).strip();
            while (at < text.length() && text.charAt(at) == ' ' && !isDelimiter(text, at)) at++;
            var value = new StringBuilder();
            boolean quoted = at < text.length() && text.charAt(at) == quote;
            if (quoted) {
                at = readQuoted(text, at + 1, value);
            } else {
                while (at < text.length() && !isDelimiter(text, at))
                    value.append(text.charAt(at++));
            }
            at++;
            String content = quoted ? value.toString() : value.toString().strip();
            if (!key.isEmpty()) fields.accept(key, typed ? Fields.typed(content) : content);
        }
    }

    /** Returns the position of the closing quote, or the length of the text. */
    private int readQuoted(String text, int from, StringBuilder value) {
        int at = from;
        while (at < text.length() && text.charAt(at) != quote) {
            boolean escapes =
                    text.charAt(at) == '\\'
                            && at + 1 < text.length()
                            && (text.charAt(at + 1) == quote || text.charAt(at + 1) == '\\');
            if (escapes) at++;
            value.append(text.charAt(at++));
        }
        return at;
    }

    private boolean isDelimiter(String text, int at) {
        QueryWork.count(1 + (delimiters.length() + assigners.length()) / 8);
        return delimiters.indexOf(text.charAt(at)) >= 0;
    }

    private boolean isAssigner(String text, int at) {
        return assigners.indexOf(text.charAt(at)) >= 0;
    }
}
