package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.events.extract.TimestampParser.Shape;
import io.lynse.events.model.ByteWords;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.ReadableText;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Applies the ingest rules to log lines: fields, built-in fields and time.
 *
 * <p>A line can contain another one: a runtime or a shipper puts it in a JSON member, and syslog
 * puts it after a header. The inner line gets the same rules, and adds the fields whose names are
 * still free. The nesting is limited, so the cost is linear in the length. Not thread-safe.
 */
public final class LineParser {
    private static final int NESTING_MAX = 4;
    private static final int TIMESTAMP_CHARS_MAX = 128;
    private static final String LOG = "log";
    private static final String LINE = "line";
    private static final List<String> MESSAGE_NAMES =
            List.of("message", "msg", "MESSAGE", "short_message");

    private final TimestampParser timestamps;
    private final LineTimes lineTimes;
    private final FieldTimes fieldTimes;
    private final AccessLogFields accessLog;
    private final LineHeader header = new LineHeader();
    private final JsonLayouts layouts = new JsonLayouts();
    private final @Nullable LogEvent[] innerEvents = new LogEvent[NESTING_MAX];

    /** Whether the last time is the line's own timestamp and names its zone. */
    private boolean certain;

    /** Whether the last line has its own timestamp, which does not identify a day. */
    private boolean unreadable;

    /** Whether the caller uses the time. Only a leading timestamp affects the fields. */
    private boolean searchesTime;

    /** Creates a parser that reads times without a zone as UTC. */
    public LineParser(long receiveNanos) {
        this(receiveNanos, ZoneOffset.UTC);
    }

    /**
     * Creates a parser for the lines of one sender.
     *
     * @param receiveNanos the arrival time, which completes timestamps without a year
     * @param zone the zone of times that have none
     */
    public LineParser(long receiveNanos, ZoneId zone) {
        var clock = new SenderClock(receiveNanos, zone);
        timestamps = new TimestampParser(clock);
        lineTimes = new LineTimes(timestamps, clock);
        fieldTimes = new FieldTimes(timestamps, clock);
        accessLog = new AccessLogFields(timestamps);
    }

    /**
     * Extracts the fields of the event's raw line. The event must have no fields.
     *
     * @return the time in the line, or {@link EpochTimes#NONE}
     */
    public long parse(LogEvent event) {
        searchesTime = true;
        return read(event, 0);
    }

    /** Extracts the same fields as {@link #parse}, for an event whose time is already known. */
    public void parseFields(LogEvent event) {
        searchesTime = false;
        read(event, 0);
    }

    /**
     * Completes an event whose fields come from {@link FieldExtractor#json}.
     *
     * @return the time in a member or else in the raw line, or {@link EpochTimes#NONE}
     */
    public long finishDocument(LogEvent event) {
        searchesTime = true;
        return readDocument(event, 0);
    }

    /**
     * Returns whether the last line without a time has a timestamp that does not identify a day,
     * such as {@code 09:15:02} or {@code 03/04/26 09:15:02}. Such a line starts a new record.
     */
    public boolean hadUnreadableTimestamp() {
        return unreadable;
    }

    /** Returns the number of fields that the parser keeps for layouts and for inner lines. */
    public int fieldCapacity() {
        int fields = layouts.fieldCapacity();
        for (LogEvent inner : innerEvents) fields += inner == null ? 0 : inner.fieldCapacity();
        return fields;
    }

    /**
     * Parses a value that is a timestamp or an epoch number, or returns {@link EpochTimes#NONE}.
     */
    public long parseTime(byte[] bytes, int offset, int length) {
        long time = timestamps.parseLeading(bytes, offset, offset + length);
        return time != NONE ? time : EpochTimes.parse(bytes, offset, length);
    }

    /**
     * A timestamp in a text.
     *
     * @param nanos the time, or {@link EpochTimes#NONE} if the date is invalid or ambiguous
     * @param end the index after its last character
     */
    public record Timestamp(long nanos, int end) {}

    /** Returns the timestamp that starts at an index, or null if there is none. */
    public @Nullable Timestamp leadingTimestamp(String text, int from) {
        byte[] head =
                text.substring(from, Math.min(text.length(), from + TIMESTAMP_CHARS_MAX))
                        .getBytes(StandardCharsets.UTF_8);
        long time = timestamps.parseLeading(head, 0, head.length);
        if (timestamps.shape() == Shape.ABSENT) return null;
        return new Timestamp(
                time,
                from + new String(head, 0, timestamps.end(), StandardCharsets.UTF_8).length());
    }

    /** Returns whether a word is a usual name of a log level, in any letter case. */
    public static boolean isLevel(String word) {
        byte[] bytes = word.getBytes(StandardCharsets.UTF_8);
        return LineHeader.isLevel(bytes, 0, bytes.length);
    }

    /**
     * Fills {@code host}, {@code _source} and {@code _sourcetype} from the extracted fields,
     * renames {@code index} to {@code extracted_index}, and removes the other reserved names.
     */
    public static void assignBuiltIns(LogEvent event) {
        BuiltInFields.assign(event);
    }

    private long read(LogEvent event, int depth) {
        byte[] text = event.rawBytes();
        int offset = event.rawOffset();
        int length = event.rawLength();
        if (layouts.extract(text, offset, length, event)) return readDocument(event, depth);
        if (!ReadableText.hasAnsi(text, offset, length))
            return readText(event, text, offset, offset + length, depth);
        byte[] visible = ReadableText.withoutAnsi(text, offset, length);
        return FieldExtractor.json(visible, 0, visible.length, event)
                ? readDocument(event, depth)
                : readText(event, visible, 0, visible.length, depth);
    }

    private long readText(LogEvent event, byte[] text, int from, int to, int depth) {
        while (from < to && isBlank(text[from])) from++;
        while (to > from && isBlank(text[to - 1])) to--;
        LogEvent object = trailingObject(text, from, to, depth);
        int end = object == null ? to : object.rawOffset();
        long time = readFieldsAndTime(event, text, from, end);
        int body = lineTimes.leadingShape() == Shape.ABSENT ? from : lineTimes.leadingEnd();
        if (KeyValueScanner.startsWithPair(text, body, end)) {
            BuiltInFields.assign(event);
        } else {
            BuiltInFields.assignInSentence(event);
            if (depth > 0 && !lineTimes.isLeading()) BuiltInFields.removeOrigin(event);
        }
        header.assignFields(event, lineTimes.leadingShape(), lineTimes.leadingEnd());
        if (object == null) return time;
        boolean wasCertain = certain;
        boolean wasUnreadable = unreadable;
        long innerTime = readDocument(object, depth + 1);
        // After a sentence, the object is data that the program has sent or received.
        if (!isContainerStream(event.find("stream")) && hasSeveralWords(text, body, end))
            BuiltInFields.removeOrigin(object);
        FieldExtractor.putAbsent(event, object);
        if (time == NONE && (certain || !wasUnreadable)) return innerTime;
        certain = wasCertain;
        unreadable = wasUnreadable;
        return time;
    }

    /** Extracts the columns of an access log, or else the pairs. Returns the time of the text. */
    private long readFieldsAndTime(LogEvent event, byte[] text, int from, int to) {
        int afterPriority = header.skipPriority(text, from, to);
        long first =
                searchesTime
                        ? lineTimes.find(text, afterPriority, to)
                        : lineTimes.findLeading(text, afterPriority, to);
        int message = header.messageStart(lineTimes.leadingShape(), lineTimes.leadingEnd());
        if (!accessLog.extract(text, message, to, event)) {
            KeyValueScanner.scan(text, from, to, event);
            return searchesTime ? timeOfPairs(event, text, afterPriority, to, first) : NONE;
        }
        KeyValueScanner.scan(text, from, message, event);
        boolean isLeading = first != NONE && lineTimes.isLeading();
        unreadable = false;
        certain = isLeading ? lineTimes.hasZone() : accessLog.hasZone();
        return isLeading ? first : accessLog.timeNanos();
    }

    /**
     * A timestamp before the first pair is the line's own. Otherwise a key names the time.
     *
     * @param time the first timestamp of the text
     */
    private long timeOfPairs(LogEvent event, byte[] text, int from, int to, long time) {
        int start = lineTimes.start();
        boolean own =
                time != NONE
                        && (lineTimes.isLeading()
                                || FieldTimes.isTimeName(
                                        KeyValueScanner.keyBefore(text, from, start)));
        boolean beforePairs = !own && time != NONE && !contains(text, from, start, '=');
        unreadable = lineTimes.isUnreadable();
        certain =
                (own || (beforePairs && start > from && text[start - 1] == '['))
                        && lineTimes.hasZone();
        if (own || beforePairs) return time;
        long named = fieldTimes.ofNamedField(event);
        if (named == NONE) {
            unreadable |= fieldTimes.isUnreadable();
            return unreadable ? NONE : time;
        }
        certain = fieldTimes.hasZone();
        return named;
    }

    /** Extracts the JSON object that ends the text, unless it is the value of a pair. */
    private @Nullable LogEvent trailingObject(byte[] text, int from, int to, int depth) {
        if (depth == NESTING_MAX || to == from || text[to - 1] != '}') return null;
        for (int at = from; at < to - 1; at++) {
            if (text[at] != '{' || text[at + 1] != '"') continue;
            if (at == from || text[at - 1] == '=') return null;
            LogEvent object = innerEvent(depth).reset(text, at, to - at);
            return FieldExtractor.json(text, at, to - at, object) ? object : null;
        }
        return null;
    }

    private long readDocument(LogEvent event, int depth) {
        long time = fieldTimes.ofNamedField(event);
        boolean isCertain = time != NONE && fieldTimes.hasZone();
        long early =
                time != NONE || fieldTimes.isUnreadable() ? NONE : fieldTimes.ofEarlyField(event);
        boolean isUnreadable = time == NONE && fieldTimes.isUnreadable();
        boolean fromSplunkDriver = isContainerStream(event.find("source"));
        BuiltInFields.assign(event);
        LogEvent inner = depth == NESTING_MAX ? null : wrappedLine(event, fromSplunkDriver, depth);
        // A shipper's time is when it read the line, and a runtime's is when the line was written.
        boolean mayBeReadTime = inner != null && !isContainerStream(event.find("stream"));
        if (inner == null && depth < NESTING_MAX) inner = message(event, time == NONE, depth);
        if (inner != null) {
            long innerTime =
                    inner.fieldCount() > 0
                            ? readDocument(inner, depth + 1)
                            : read(inner, depth + 1);
            FieldExtractor.putAbsent(event, inner);
            if (innerTime != NONE && certain && (time == NONE || mayBeReadTime)) return innerTime;
            if (early == NONE && !isUnreadable) early = innerTime;
            isUnreadable |= unreadable;
        }
        certain = isCertain;
        unreadable = isUnreadable;
        if (time != NONE) return time;
        return early != NONE || isUnreadable || !searchesTime ? early : dateInDocument(event);
    }

    /** Returns the line that a runtime or Fluent Bit has wrapped. An object has its fields. */
    private @Nullable LogEvent wrappedLine(LogEvent event, boolean fromSplunkDriver, int depth) {
        LogEvent.Field line = event.find(fromSplunkDriver ? LINE : LOG);
        if (line != null) return innerLine(line, depth);
        if (!fromSplunkDriver) return null;
        LogEvent object = innerEvent(depth).reset("");
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            if (!field.name().startsWith(LINE + ".")) continue;
            String name = field.name().substring(LINE.length() + 1);
            if (!name.isEmpty())
                object.set(name, field.type(), field.bytes(), field.offset(), field.length());
        }
        return object.fieldCount() > 0 ? object : null;
    }

    /** Returns the event's message, unless it cannot add anything, like most messages. */
    private @Nullable LogEvent message(LogEvent event, boolean needsTime, int depth) {
        for (int i = 0; i < MESSAGE_NAMES.size(); i++) {
            LogEvent.Field message = event.find(MESSAGE_NAMES.get(i));
            if (message == null) continue;
            byte[] text = message.bytes();
            int from = message.offset();
            boolean isUseful =
                    needsTime
                            || hasFieldMarks(text, from, from + message.length())
                            || (event.find(LogEvent.HOST) == null
                                    && LineHeader.mayStart(text, from, message.length()));
            return isUseful ? innerLine(message, depth) : null;
        }
        return null;
    }

    private @Nullable LogEvent innerLine(LogEvent.Field field, int depth) {
        if (field.type() != FieldType.STRING) return null;
        return innerEvent(depth).reset(field.bytes(), field.offset(), field.length());
    }

    /** Searches the start of a document. Escapes can hide a date in its raw line. */
    private long dateInDocument(LogEvent event) {
        for (int i = 0, count = FieldTimes.earlyFieldCount(event); i < count; i++) {
            LogEvent.Field field = event.field(i);
            if (event.offsetInRaw(field) >= 0) continue;
            long time =
                    lineTimes.find(field.bytes(), field.offset(), field.offset() + field.length());
            if (time != NONE) return time;
        }
        int from = event.rawOffset();
        return lineTimes.find(event.rawBytes(), from, from + event.rawLength());
    }

    private LogEvent innerEvent(int depth) {
        LogEvent event = innerEvents[depth];
        if (event == null) {
            event = new LogEvent();
            innerEvents[depth] = event;
        }
        return event;
    }

    private static boolean isContainerStream(LogEvent.@Nullable Field field) {
        if (field == null || field.length() != "stdout".length()) return false;
        String value = FieldNameCache.get(field.bytes(), field.offset(), field.length());
        return value.equals("stdout") || value.equals("stderr");
    }

    /** Returns whether the text can have a pair, an object or the request of an access log. */
    private static boolean hasFieldMarks(byte[] text, int from, int to) {
        for (int at = nextMark(text, from, to); at < to; at = nextMark(text, at + 1, to)) {
            if (text[at] != '"' || (at - 2 >= from && text[at - 2] == ']')) return true;
        }
        return false;
    }

    /** Returns the position of the first equals sign, brace or quote, or at least {@code to}. */
    private static int nextMark(byte[] text, int from, int to) {
        int at = from;
        for (; at < to && at <= text.length - Long.BYTES; at += Long.BYTES) {
            long word = ByteWords.get(text, at);
            long marks =
                    ByteWords.markEqual(word, '=')
                            | ByteWords.markEqual(word, '{')
                            | ByteWords.markEqual(word, '"');
            if (marks != 0) return at + ByteWords.firstMarked(marks);
        }
        while (at < to && text[at] != '=' && text[at] != '{' && text[at] != '"') at++;
        return at;
    }

    private static boolean hasSeveralWords(byte[] text, int from, int to) {
        int words = 0;
        for (int at = from; at < to && words < 2; at++) {
            if (!isBlank(text[at]) && (at == from || isBlank(text[at - 1]))) words++;
        }
        return words == 2;
    }

    private static boolean contains(byte[] text, int from, int to, char wanted) {
        for (int at = from; at < to; at++) {
            if (text[at] == wanted) return true;
        }
        return false;
    }

    private static boolean isBlank(byte character) {
        return character >= 0 && character <= ' ';
    }
}
