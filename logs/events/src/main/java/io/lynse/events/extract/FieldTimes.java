package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.events.extract.TimestampParser.Shape;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Finds the time of an event in its fields. The accessors describe the last search. Not
 * thread-safe.
 */
final class FieldTimes {
    private static final String LOG4J_SECONDS = "instant.epochSecond";

    /** The fields that can give the time, best first. */
    private static final List<String> NAMES =
            List.of(
                    """
                    _time _timestamp timestamp @timestamp time ts datetime @t t.$date \
                    instant.epochSecond timeMillis asctime record.time.timestamp \
                    __REALTIME_TIMESTAMP Timestamp TimeStamp timeStamp TIMESTAMP Time DateTime \
                    eventTime EventTime event_time log_time TimeGenerated \
                    requestReceivedTimestamp timeUnixNano time_iso8601 time_local ISODATE timereported \
                    date Date DATE dt t T start_time\
                    """
                            .split(" "));

    /** The names from this position on are also common for dates and durations in the data. */
    private static final int FIRST_VAGUE_NAME = NAMES.indexOf("date");

    private static final int SEARCHED_BYTES = 128;
    private static final int DATE_OR_CLOCK_BYTES_MAX = 32;

    private final TimestampParser timestamps;
    private final SenderClock clock;
    private boolean hasZone;
    private boolean unreadable;

    FieldTimes(TimestampParser timestamps, SenderClock clock) {
        this.timestamps = timestamps;
        this.clock = clock;
    }

    static boolean isTimeName(String name) {
        return NAMES.contains(name);
    }

    /** Returns the time in the best field that has the name of a time and a usable value. */
    long ofNamedField(LogEvent event) {
        unreadable = false;
        if (event.fieldCount() == 0) return NONE;
        for (int i = 0; i < NAMES.size(); i++) {
            LogEvent.Field field = event.find(NAMES.get(i));
            if (field == null) continue;
            long time = i < FIRST_VAGUE_NAME ? read(event, field) : readVague(event, field);
            if (time != NONE) return time;
        }
        long time = ofDateAndClock(event, "date", "time");
        return time != NONE ? time : ofDateAndClock(event, "Date", "Time");
    }

    /** Returns the time in the first value that starts with a timestamp, whatever its name. */
    long ofEarlyField(LogEvent event) {
        for (int i = 0, count = earlyFieldCount(event); i < count; i++) {
            LogEvent.Field field = event.field(i);
            long time = timestamp(field.bytes(), field.offset(), field.length());
            if (time != NONE || unreadable) return time;
        }
        return NONE;
    }

    /** Returns the number of values that start in about the first 128 bytes of a document. */
    static int earlyFieldCount(LogEvent event) {
        int bytes = 0;
        for (int i = 0; i < event.fieldCount(); i++) {
            bytes += event.field(i).name().length() + "\"\":\"\",".length();
            if (bytes > SEARCHED_BYTES) return i;
            bytes += event.field(i).length();
        }
        return event.fieldCount();
    }

    boolean hasZone() {
        return hasZone;
    }

    /** Returns whether a field has a timestamp that does not identify a day. */
    boolean isUnreadable() {
        return unreadable;
    }

    private long read(LogEvent event, LogEvent.Field field) {
        long time = timestamp(field.bytes(), field.offset(), field.length());
        if (time != NONE) return time;
        time = EpochTimes.parse(field.bytes(), field.offset(), field.length());
        // Under any other name, a small number is a duration, an uptime or an unset value.
        if (!field.name().equals(LogEvent.TIME)
                && !EpochTimes.isPlausible(time, clock.nowSeconds())) return NONE;
        hasZone = true;
        return field.name().equals(LOG4J_SECONDS) ? time + log4jNanos(event) : time;
    }

    /** Reads the field, but prefers an earlier value that is a timestamp and nothing else. */
    private long readVague(LogEvent event, LogEvent.Field vague) {
        long named = read(event, vague);
        if (named == NONE) return NONE;
        for (int i = 0, count = earlyFieldCount(event); i < count; i++) {
            LogEvent.Field field = event.field(i);
            if (field.name().equals(vague.name())) break;
            int end = field.offset() + field.length();
            long time = timestamps.parseLeading(field.bytes(), field.offset(), end);
            if (time != NONE && timestamps.end() == end) {
                hasZone = timestamps.hasZone();
                return time;
            }
        }
        return named;
    }

    private static int log4jNanos(LogEvent event) {
        LogEvent.Field nanos = event.find("instant.nanoOfSecond");
        return nanos != null && nanos.type() == FieldType.LONG
                ? Math.clamp((Long) nanos.value(), 0, 999_999_999)
                : 0;
    }

    /** Joins the two columns in which exports and firewalls write the time. */
    private long ofDateAndClock(LogEvent event, String dateName, String clockName) {
        LogEvent.Field date = event.find(dateName);
        LogEvent.Field timeOfDay = date == null ? null : event.find(clockName);
        if (date == null
                || timeOfDay == null
                || Math.max(date.length(), timeOfDay.length()) > DATE_OR_CLOCK_BYTES_MAX)
            return NONE;
        LogEvent.Field zone = event.find("tz");
        String text =
                date.value() + " " + timeOfDay.value() + (zone == null ? "" : " " + zone.value());
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return timestamp(bytes, 0, bytes.length);
    }

    private long timestamp(byte[] bytes, int offset, int length) {
        int from = length > 0 && bytes[offset] == '[' ? offset + 1 : offset;
        long time = timestamps.parseLeading(bytes, from, offset + length);
        hasZone = timestamps.hasZone();
        unreadable |= timestamps.shape() == Shape.AMBIGUOUS;
        return time;
    }
}
