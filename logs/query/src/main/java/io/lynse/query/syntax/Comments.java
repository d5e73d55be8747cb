package io.lynse.query.syntax;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes Splunk's comments in three backticks, and LynxDB's comments after two hyphens.
 *
 * <p>Log lines often contain two hyphens, and a search that loses its last words matches too much.
 * Therefore hyphens after other text start a comment only outside a search, and only if no pipe
 * follows on the line.
 */
public final class Comments {
    /**
     * The alternatives without a name match text in which no comment can start: a string, a quoted
     * name, or a comparison with the first character of its value.
     */
    private static final Pattern NEXT =
            Pattern.compile(
                    "\"(?:[^\"\\\\]++|\\\\(?s:.))*+\"?"
                            + "|(?<![^\\s(,=])'[^'\"\\n]*+'"
                            + "|[=<>]\\s*+[-`]"
                            + "|(?<comment>(?<![^\\s|)\\]\"'])```(?s:.*?)```"
                            + "|(?md:^[ \\t]*+--(?!\\S)[^\\n]*+))"
                            + "|(?<hyphens>(?<=\\s)--(?!\\S)(?!\\s*+[,)]))"
                            + "|(?<command>\\|(?=\\s*+(?!(?i:search|from)\\b)\\w))"
                            + "|(?<search>[|\\[\\];])");

    private Comments() {}

    /**
     * Replaces each code point of a comment by a space, so that errors keep their positions. Text
     * that would become blank, such as {@code -- MARK --}, is returned unchanged.
     */
    public static String blank(String text) {
        if (!text.contains("--") && !text.contains("```")) return text;
        var code = new StringBuilder();
        Matcher match = NEXT.matcher(text);
        boolean allowsHyphens = false;
        int at = 0;
        while (match.find(at)) {
            int end = match.end();
            boolean isComment = match.group("comment") != null;
            if (match.group("command") != null) {
                allowsHyphens = true;
            } else if (match.group("search") != null) {
                allowsHyphens = false;
            } else if (allowsHyphens && match.group("hyphens") != null) {
                int stop = end;
                while (stop < text.length() && "|\n".indexOf(text.charAt(stop)) < 0) stop++;
                isComment = !text.startsWith("|", stop);
                if (isComment) end = stop;
                else allowsHyphens = false;
            }
            if (isComment)
                code.append(text, at, match.start())
                        .repeat(' ', text.codePointCount(match.start(), end));
            else code.append(text, at, end);
            at = end;
        }
        String result = code.append(text, at, text.length()).toString();
        return result.isBlank() ? text : result;
    }
}
