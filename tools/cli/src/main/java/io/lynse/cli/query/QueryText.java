package io.lynse.cli.query;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.TerminalText;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the arguments of a query, and shows the position of a syntax error. */
public final class QueryText {

    private static final Pattern POSITION = Pattern.compile("position ([0-9]{1,9})");
    private static final int CONTEXT_CHARS = 50;
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    private QueryText() {}

    /** Rejects a query that the JVM could not decode, because it would silently match nothing. */
    public static void requireDecoded(CommandLine command, String query) {
        if (query.indexOf(REPLACEMENT_CHARACTER) >= 0
                && !"UTF-8".equals(System.getProperty("native.encoding"))) {
            throw new ParameterException(
                    command,
                    "the query has characters that the current locale cannot decode. Set"
                            + " LC_ALL=C.UTF-8.");
        }
    }

    /** Converts the value of {@code --since} to a relative time. */
    static String since(CommandLine command, String duration) {
        if (!duration.matches("-?[0-9]+[a-z]+")) {
            throw new ParameterException(
                    command, "--since must be a duration such as 30s, 15m, 2h or 7d");
        }
        return duration.startsWith("-") ? duration : "-" + duration;
    }

    /** Returns the failure, with a marker under the query if the server names a position. */
    static RuntimeException withMarker(LogRequestException failure, String query) {
        Matcher position = POSITION.matcher(String.valueOf(failure.getMessage()));
        if (!failure.code().equals("INVALID_QUERY") || !position.find()) return failure;
        return new CommandFailedException(
                failure.getMessage() + "\n" + marker(query, Integer.parseInt(position.group(1))),
                failure);
    }

    /**
     * Returns two lines: the query near a position, and a caret under that position.
     *
     * @param position in code points, from 1
     */
    static String marker(String query, int position) {
        int[] points = query.codePoints().toArray();
        int at = Math.clamp(position - 1L, 0, points.length);
        int start = Math.max(0, at - CONTEXT_CHARS);
        String before = TerminalText.escape(new String(points, start, at - start));
        String after =
                TerminalText.escape(
                        new String(points, at, Math.min(CONTEXT_CHARS, points.length - at)));
        return "  "
                + before
                + after
                + "\n  "
                + " ".repeat(before.codePointCount(0, before.length()))
                + "^";
    }
}
