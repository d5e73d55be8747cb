package io.lynse.events.extract;

import static io.lynse.events.extract.TextCursor.isAlphanumeric;
import static io.lynse.events.extract.TextCursor.isDigit;
import static io.lynse.events.extract.TextCursor.isLetter;

import io.lynse.events.extract.TimestampParser.Shape;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Reads the header that syslog or a container runtime puts around a line's timestamp. The host
 * decides an event's shard, so it does not depend on earlier lines. Not thread-safe.
 */
final class LineHeader {
    private static final int ISO_DATE_BYTES = "2015-10-18".length();
    private static final int RSYSLOG_TIMESTAMP_BYTES = "2015-10-18T18:01:47.123456+02:00".length();
    private static final int LEVEL_BYTES_MAX = "information".length();
    private static final int RFC_5424_WORDS = 5;
    private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF"; // its bytes in UTF-8
    private static final Set<String> LEVELS =
            Set.of(
                    """
                    trace debug verbose info information notice warn warning error err severe \
                    crit critical alert emerg fatal panic trc dbg inf wrn ftl\
                    """
                            .split(" "));

    /** The programs that write to a system's log without a process id. */
    private static final List<String> TAGS_WITHOUT_PID =
            List.of("kernel", "sudo", "su", "rsyslogd", "systemd", "root");

    private final TextCursor in = new TextCursor();
    private int timestampStart;
    private boolean hasPriority;
    private boolean hasVersion;

    /** Returns false for most text without a header, at almost no cost. */
    static boolean mayStart(byte[] text, int offset, int length) {
        return length > ISO_DATE_BYTES
                && (text[offset] == '<'
                        || text[offset + ISO_DATE_BYTES] == 'T'
                        || text[offset + "Jun 14 15".length()] == ':');
    }

    /** Starts a line. Returns the position after its {@code <14>} or {@code <14>1 }, if any. */
    int skipPriority(byte[] text, int from, int to) {
        in.begin(text, from, to);
        in.numberAfter('<', 1, 3);
        in.expect('>');
        hasPriority = !in.mismatch;
        hasVersion = hasPriority && in.skip("1 ");
        if (!hasPriority) {
            in.backTo(from);
        } else if (!hasVersion) {
            in.skip(' ');
        }
        timestampStart = in.position;
        return timestampStart;
    }

    /**
     * Returns the position after the priority, the leading timestamp, and the rest of a header of
     * syslog or CRI. Each of them can be absent.
     */
    int messageStart(Shape timestamp, int timestampEnd) {
        if (timestamp == Shape.ABSENT && !hasPriority) return timestampStart;
        if (timestamp != Shape.ABSENT) in.position = timestampEnd;
        if (hasVersion) {
            skipRfc5424Header();
        } else {
            if (!in.skip(']')) in.skip(':');
            skipSpaces();
            int from = in.position;
            if (!skipContainerStream()) skipTag(from);
            skipSpaces();
        }
        int start = in.position;
        in.position = timestampStart;
        return start;
    }

    /** Skips the rest of the timestamp, four words, the structured data and a byte order mark. */
    private void skipRfc5424Header() {
        for (int word = 0; word < RFC_5424_WORDS; word++) {
            while (in.position < in.end && !in.skip(' ')) in.position++;
        }
        if (!in.skip('-')) {
            while (in.skip('[')) {
                while (in.position < in.end && !in.skip(']')) {
                    int last =
                            in.peek(0) == '"'
                                    ? KeyValueScanner.closingQuote(in.text, in.position + 1, in.end)
                                    : in.position;
                    in.position = Math.min(in.end, last + 1);
                }
            }
        }
        skipSpaces();
        in.skip(BYTE_ORDER_MARK);
        skipSpaces();
    }

    /**
     * Moves after a tag such as {@code nginx:} among the first two words, or else to the first
     * word. In {@code unix: - -}, the word is a client and not a tag.
     */
    private void skipTag(int from) {
        in.position = from;
        for (int word = 0; word < 2; word++) {
            while (in.peek(0) > ' ' && in.peek(0) != '=') in.position++;
            if (!in.skip(' ')) break;
            boolean isTag = in.position - 2 >= from && in.text[in.position - 2] == ':';
            if (isTag && in.peek(0) != '-') return;
        }
        in.position = from;
    }

    private void skipSpaces() {
        while (in.peek(0) == ' ') in.position++;
    }

    /** Sets the syslog {@code host} or CRI's {@code stream} that follows the leading timestamp. */
    void assignFields(LogEvent event, Shape timestamp, int timestampEnd) {
        if (in.peek(0) == '[') return;
        boolean iso = in.peek(ISO_DATE_BYTES) == 'T';
        if (timestamp != Shape.ABSENT) {
            if (!hasPriority && !iso && timestamp != Shape.BSD) return;
            in.position = timestampEnd;
            in.skip(':');
        } else if (!hasPriority || !in.skip('-')) { // RFC 5424 writes "-" for an unknown time
            return;
        }
        if (!in.skip(' ')) return;
        skipSpaces();
        int from = in.position;
        if (iso && skipContainerStream()) {
            event.set("stream", FieldType.STRING, in.text, from, "stdout".length());
            return;
        }
        in.position = from;
        if (!skipHostName()) return;
        int to = in.position;
        boolean isSyslog = hasPriority || timestamp == Shape.BSD || tagFollows(from, timestampEnd);
        if (isSyslog && !isLevel(in.text, from, to))
            event.set(LogEvent.HOST, FieldType.STRING, in.text, from, to - from);
    }

    private boolean skipContainerStream() {
        return (in.skip("stdout ") || in.skip("stderr "))
                && (in.skip('F') || in.skip('P'))
                && in.peek(0) <= ' ';
    }

    /** Skips a word, unless it is a tag such as {@code sshd[7]:} or the start of a message. */
    private boolean skipHostName() {
        int from = in.position;
        if (!isAlphanumeric(in.peek(0)) && in.peek(0) >= 0 && in.peek(0) != ':') return false;
        while (isNamePart(in.peek(0)) || in.peek(0) == ':') in.position++;
        return in.position > from && in.text[in.position - 1] != ':' && in.peek(0) <= ' ';
    }

    /**
     * Returns whether {@code sshd[7]:} follows. Without the process id, the text may be a message
     * such as {@code connection failed:}, so more evidence is needed.
     */
    private boolean tagFollows(int hostStart, int timestampEnd) {
        int hostEnd = in.position;
        // Syslog daemons write an offset, and applications usually write Z.
        if (in.text[timestampEnd - 1] == 'Z' && isPlainWord(hostStart, hostEnd)) return false;
        if (!in.skip(' ')) return false;
        int from = in.position;
        while (isNamePart(in.peek(0)) || in.peek(0) == '(' || in.peek(0) == ')') in.position++;
        int to = in.position;
        if (to == from) return false;
        if (in.skip('[')) {
            in.number(1, 9);
            return !in.mismatch && in.skip("]:") && !isLevel(in.text, from, to);
        }
        if (!in.skip(':') || isLevel(in.text, from, to)) return false;
        if (TAGS_WITHOUT_PID.contains(FieldNameCache.get(in.text, from, to - from))) return true;
        if (timestampEnd - timestampStart != RSYSLOG_TIMESTAMP_BYTES
                || !isLetter(in.text[hostStart])) return false;
        for (int i = hostStart; i < hostEnd; i++) {
            if (isDigit(in.text[i]) || in.text[i] == '-') return true;
        }
        return false;
    }

    private boolean isPlainWord(int from, int to) {
        for (int i = from; i < to; i++) {
            if (!isLetter(in.text[i])) return false;
        }
        return true;
    }

    static boolean isLevel(byte[] text, int from, int to) {
        return to - from <= LEVEL_BYTES_MAX
                && LEVELS.contains(
                        FieldNameCache.get(text, from, to - from).toLowerCase(Locale.ROOT));
    }

    private static boolean isNamePart(byte character) {
        return isAlphanumeric(character) || character < 0 || ".-_/@".indexOf(character) >= 0;
    }
}
