package io.lynse.events.extract;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a syslog message of RFC 5424 between the priority and the text. A part is null if
 * the sender wrote {@code -}.
 *
 * @param end the position in the line at which the text starts
 */
public record Rfc5424Header(
        int version,
        @Nullable String timestamp,
        @Nullable String hostname,
        @Nullable String appName,
        @Nullable String procId,
        @Nullable String msgId,
        @Nullable String structuredData,
        int end) {

    /** The quantifiers are possessive, so a match takes linear time on any input. */
    private static final Pattern HEADER =
            Pattern.compile(
                    "([1-9]) (\\S++) (\\S++) (\\S++) (\\S++) (\\S++)(?:"
                            + " (-(?!\\S)|(?:\\[(?:[^]\"]++|\"(?:[^\"\\\\]++|\\\\.)*+\")*+])++))?+"
                            + " ?+\\uFEFF?+");

    /** Returns null if no such header starts at the position. */
    public static @Nullable Rfc5424Header parse(String line, int from) {
        Matcher header = HEADER.matcher(line).region(from, line.length());
        if (!header.lookingAt()) return null;
        return new Rfc5424Header(
                line.charAt(from) - '0',
                unlessDash(header.group(2)),
                unlessDash(header.group(3)),
                unlessDash(header.group(4)),
                unlessDash(header.group(5)),
                unlessDash(header.group(6)),
                unlessDash(header.group(7)),
                header.end());
    }

    private static @Nullable String unlessDash(@Nullable String part) {
        return "-".equals(part) ? null : part;
    }
}
