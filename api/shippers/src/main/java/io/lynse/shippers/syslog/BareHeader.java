package io.lynse.shippers.syslog;

import io.lynse.events.extract.LineParser;
import io.lynse.shippers.syslog.FrameSplitter.Match;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes a header without a priority, such as {@code Mar 4 09:15:02 gw-1 su: }. It must have a
 * time, a host and a tag, because the lines of a stack trace can have any one of them.
 */
final class BareHeader {
    /** Fits the longest header that the pattern matches. */
    static final int BYTES_MAX = 512;

    private static final String BSD_TIME =
            "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) [ 0-3]?\\d"
                    + " \\d\\d:\\d\\d:\\d\\d(?:\\.\\d{1,9}+)?+";
    private static final String ISO_TIME =
            "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(?:(?<rsyslog>\\.\\d{6}[+-]\\d\\d:\\d\\d)"
                    + "|(?:\\.\\d{1,9}+)?+(?:Z|[+-]\\d\\d:?\\d\\d))";
    private static final Pattern HEADER =
            Pattern.compile(
                    "(?:(?<bsd>"
                            + BSD_TIME
                            + ")|"
                            + ISO_TIME
                            + ") (?<host>[A-Za-z\\d][\\w.:-]{0,254}+)(?<!:)"
                            + " (?<tag>[\\w/(][\\w./()@+-]{0,127}+)(?<pid>\\[\\d{1,10}+])?+:\\s");

    private BareHeader() {}

    /** Returns whether a header starts at {@code from}, given the bytes before {@code to}. */
    static Match at(byte[] bytes, int from, int to) {
        int end = from;
        while (end < to && end - from < BYTES_MAX) {
            if (bytes[end++] == '\n') break;
        }
        Matcher header =
                HEADER.matcher(new String(bytes, from, end - from, StandardCharsets.ISO_8859_1));
        if (!header.lookingAt()) {
            boolean lineEnded = end > from && bytes[end - 1] == '\n';
            return header.hitEnd() && end == to && !lineEnded ? Match.INCOMPLETE : Match.NO;
        }
        // Applications write lines such as "2026-03-04T09:15:02Z connection failed: timeout".
        boolean fromSyslog =
                header.group("bsd") != null
                        || header.group("rsyslog") != null
                        || header.group("pid") != null;
        return fromSyslog
                        && !LineParser.isLevel(header.group("host"))
                        && !LineParser.isLevel(header.group("tag"))
                ? Match.YES
                : Match.NO;
    }
}
