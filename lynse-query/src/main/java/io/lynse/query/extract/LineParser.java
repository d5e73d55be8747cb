package io.lynse.query.extract;

import static io.lynse.query.extract.EpochTimes.NONE;

import io.lynse.query.event.FieldType;
import io.lynse.query.event.LogEvent;

import org.jspecify.annotations.Nullable;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/** Applies the ingest rules to log lines: fields, built-in fields and time. Not thread-safe. */
public final class LineParser {
    /** The JSON members that can give the time, best first. */
    private static final List<String> TIME_MEMBERS =
            List.of("_time", "_timestamp", "timestamp", "@timestamp", "time", "ts", "datetime");

    private final TimestampParser timestamps;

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
        timestamps = new TimestampParser(receiveNanos, zone);
    }

    /**
     * Extracts the fields of the event's raw line. The event must have no fields.
     *
     * @return the time in the line, or {@link EpochTimes#NONE}
     */
    public long parse(LogEvent event) {
        byte[] line = event.rawBytes();
        int offset = event.rawOffset();
        int length = event.rawLength();
        if (FieldExtractor.json(line, offset, length, event)) return finishDocument(event);
        FieldExtractor.logfmt(line, offset, length, event);
        assignBuiltIns(event);
        assignSyslogHost(event);
        return timestamps.find(line, offset, length);
    }

    /**
     * Completes an event whose fields come from {@link FieldExtractor#json}.
     *
     * @return the time in a member or else in the raw line, or {@link EpochTimes#NONE}
     */
    public long finishDocument(LogEvent event) {
        long time = NONE;
        for (int i = 0; i < TIME_MEMBERS.size() && time == NONE; i++) {
            LogEvent.Field member = event.find(TIME_MEMBERS.get(i));
            if (member != null) time = parseTime(member.bytes(), member.offset(), member.length());
        }
        assignBuiltIns(event);
        return time != NONE
                ? time
                : timestamps.find(event.rawBytes(), event.rawOffset(), event.rawLength());
    }

    /**
     * Parses a value that is a timestamp or an epoch number, or returns {@link EpochTimes#NONE}.
     */
    public long parseTime(byte[] bytes, int offset, int length) {
        long time = timestamps.parsePrefix(bytes, offset, length);
        return time != NONE ? time : EpochTimes.parse(bytes, offset, length);
    }

    /**
     * Moves {@code host}, {@code host.name}, {@code source} and {@code sourcetype} to the built-in
     * fields, and removes {@code index} and names that start with an underscore.
     */
    public static void assignBuiltIns(LogEvent event) {
        event.removeIf(LineParser::isReserved);
        LogEvent.Field host = event.find(LogEvent.HOST);
        setString(event, LogEvent.HOST, host != null ? host : event.find("host.name"));
        moveString(event, "source", LogEvent.SOURCE);
        moveString(event, "sourcetype", LogEvent.SOURCE_TYPE);
    }

    private static void moveString(LogEvent event, String from, String to) {
        if (setString(event, to, event.find(from)))
            event.removeIf(field -> field.name().equals(from));
    }

    private static boolean isReserved(LogEvent.Field field) {
        String name = field.name();
        if (name.startsWith("_") || name.equals(LogEvent.INDEX)) return true;
        return field.length() == 0
                && (name.equals(LogEvent.HOST)
                        || name.equals("source")
                        || name.equals("sourcetype"));
    }

    private static boolean setString(LogEvent event, String name, LogEvent.@Nullable Field value) {
        if (value == null || value.length() == 0) return false;
        event.set(name, FieldType.STRING, value.bytes(), value.offset(), value.length());
        return true;
    }

    private void assignSyslogHost(LogEvent event) {
        byte[] line = event.rawBytes();
        int end = event.rawOffset() + event.rawLength();
        int from = timestamps.bsdEnd(line, event.rawOffset(), event.rawLength());
        if (from < 0) return;
        while (from < end && !isSpace(line[from])) from++; // a fraction or a colon
        while (from < end && isSpace(line[from])) from++;
        int to = from;
        while (to < end && !isSpace(line[to])) to++;
        if (to > from) event.set(LogEvent.HOST, FieldType.STRING, line, from, to - from);
    }

    private static boolean isSpace(byte character) {
        return character == ' ' || (character >= '\t' && character <= '\r');
    }
}
