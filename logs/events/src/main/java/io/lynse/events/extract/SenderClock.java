package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NANOS_PER_SECOND;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;

/**
 * The arrival time and the sender's zone, which complete a timestamp that has no year or no zone. A
 * local time is given as the seconds since 1970-01-01T00:00 in its own zone. Not thread-safe.
 */
final class SenderClock {
    static final int SECONDS_PER_DAY = 86_400;

    private final ZoneId zone;
    private final long nowSeconds;
    private final int year;

    // Consecutive lines mostly share a minute, and the rules of a region are slow to evaluate.
    private ZoneId cachedZone = ZoneOffset.UTC;
    private long cachedMinute;
    private int cachedOffsetSeconds;

    SenderClock(long receiveNanos, ZoneId zone) {
        this.zone = zone.normalized();
        nowSeconds = Math.floorDiv(receiveNanos, NANOS_PER_SECOND);
        year = LocalDate.ofEpochDay(Math.floorDiv(nowSeconds, SECONDS_PER_DAY)).getYear();
    }

    ZoneId zone() {
        return zone;
    }

    long nowSeconds() {
        return nowSeconds;
    }

    /** Returns the year of the arrival, in UTC. */
    int year() {
        return year;
    }

    /** Converts a local time in the given zone to seconds since the Unix epoch. */
    long epochSeconds(long localSeconds, ZoneId in) {
        if (in instanceof ZoneOffset offset) return localSeconds - offset.getTotalSeconds();
        long minute = Math.floorDiv(localSeconds, 60);
        if (minute != cachedMinute || !in.equals(cachedZone)) {
            cachedOffsetSeconds = offset(minute * 60, in.getRules()).getTotalSeconds();
            cachedZone = in;
            cachedMinute = minute;
        }
        return localSeconds - cachedOffsetSeconds;
    }

    /**
     * A time that daylight saving skips has the offset from before the change. A time that it
     * repeats is the first occurrence, unless the line arrives during the second.
     */
    private ZoneOffset offset(long localSeconds, ZoneRules rules) {
        var local = LocalDateTime.ofEpochSecond(localSeconds, 0, ZoneOffset.UTC);
        ZoneOffsetTransition change = rules.getTransition(local);
        if (change == null) return rules.getOffset(local);
        long secondOccurrence = localSeconds - change.getOffsetAfter().getTotalSeconds();
        long toleranceSeconds = change.getDuration().abs().toSeconds() / 2;
        return change.isOverlap() && Math.abs(nowSeconds - secondOccurrence) < toleranceSeconds
                ? change.getOffsetAfter()
                : change.getOffsetBefore();
    }
}
