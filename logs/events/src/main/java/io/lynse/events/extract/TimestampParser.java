package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NANOS_PER_SECOND;
import static io.lynse.events.extract.EpochTimes.NONE;
import static io.lynse.events.extract.SenderClock.SECONDS_PER_DAY;
import static io.lynse.events.extract.TextCursor.isDigit;
import static io.lynse.events.extract.TextCursor.isUpperCase;

import io.lynse.events.model.ByteWords;

import org.jspecify.annotations.Nullable;

import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Reads one timestamp at a given position. Results are nanoseconds since the Unix epoch, or {@link
 * EpochTimes#NONE}. The accessors describe the last timestamp. Not thread-safe.
 */
final class TimestampParser {
    /** What the text at the position is. */
    enum Shape {
        /** The text is not a timestamp. */
        ABSENT,
        /** The text has the form of a timestamp. The date may not exist. */
        DATED,
        /** Like {@link #DATED}, in the form {@code Jun 14 15:16:01}. */
        BSD,
        /** The text is a timestamp whose day, month and year cannot be identified. */
        AMBIGUOUS
    }

    private static final int FRACTION_DIGITS_MAX = 9;
    private static final int ISO_MINUTE_BYTES = "2015-10-18T18:01".length();
    private static final int LIVE_SECONDS_MAX = 10 * 60;
    private static final int NO_YEAR = -1;
    private static final int EPOCH_YEAR = 1970;
    private static final List<String> MONTHS =
            List.of(
                    ("january february march april may june july august september october"
                                    + " november december")
                            .split(" "));
    private static final List<String> WEEKDAYS =
            List.of("monday tuesday wednesday thursday friday saturday sunday".split(" "));

    /** U+202F in UTF-8. Current Java, .NET and Node.js write it before AM and PM. */
    private static final String NARROW_SPACE = "\342\200\257";

    private static final String NO_BREAK_SPACE = "\302\240";

    private final TextCursor in = new TextCursor();
    private final SenderClock clock;
    private final ZoneReader zones;

    private boolean leading;
    private boolean formatHasZone;
    private Shape shape = Shape.ABSENT;
    private int secondOfDay;
    private int nanos;
    private @Nullable ZoneId zone;

    // The first 16 bytes of the last ISO timestamp, and the day and the minute that they stand for.
    private long minuteHead;
    private long minuteTail;
    private long minuteEpochDay;
    private int minuteOfDay = -1;

    TimestampParser(SenderClock clock) {
        this.clock = clock;
        zones = new ZoneReader(in, clock.zone());
    }

    /**
     * Reads the timestamp that starts a line or a value. Some forms are accepted only there,
     * because they are too common inside messages.
     */
    long parseLeading(byte[] bytes, int from, int to) {
        return parse(bytes, from, to, true);
    }

    /** Reads a timestamp that starts at a word inside a line. */
    long parseInside(byte[] bytes, int from, int to) {
        return parse(bytes, from, to, false);
    }

    Shape shape() {
        return shape;
    }

    /** Returns the position after the timestamp, unless it is {@link Shape#ABSENT}. */
    int end() {
        return in.position;
    }

    /** Returns whether the timestamp names its zone. */
    boolean hasZone() {
        return zone != null;
    }

    private long parse(byte[] bytes, int from, int to, boolean isLeading) {
        in.begin(bytes, from, to);
        leading = isLeading;
        shape = Shape.DATED;
        formatHasZone = false;
        zones.reset();
        if (startsWithKnownMinute()) {
            secondOfDay = minuteOfDay * 60 + in.number(2, 2);
            fraction();
            meridiemAndZone();
            return instant(minuteEpochDay);
        }
        zone = null;
        nanos = 0;
        long time = anyFormat();
        if (in.mismatch) shape = Shape.ABSENT;
        return time;
    }

    /** The fast path: skips a date, hour and minute that the previous ISO timestamp also had. */
    private boolean startsWithKnownMinute() {
        if (minuteOfDay < 0
                || in.peek(ISO_MINUTE_BYTES) != ':'
                || ByteWords.get(in.text, in.position) != minuteHead
                || ByteWords.get(in.text, in.position + Long.BYTES) != minuteTail) return false;
        byte tens = in.peek(ISO_MINUTE_BYTES + 1);
        if (tens < '0'
                || tens > '5'
                || !isDigit(in.peek(ISO_MINUTE_BYTES + 2))
                || isDigit(in.peek(ISO_MINUTE_BYTES + 3))) return false;
        in.position += ISO_MINUTE_BYTES + 1;
        return true;
    }

    private long anyFormat() {
        if (isUpperCase(in.peek(0)) && isDigit(in.peek(1))) return glog();
        boolean hasWeekday = in.name(WEEKDAYS) > 0;
        if (hasWeekday) {
            in.skip(',');
            in.expectPadding();
        }
        int digits = in.digitsAhead();
        formatHasZone = hasWeekday && digits > 0; // journalctl's short-full, and RFC 2822
        return switch (digits) {
            case 0 -> monthFirst(hasWeekday);
            case 1, 2 -> isUpperCase(in.peek(digits + 1)) ? dayFirst() : numeric();
            case 4 -> yearFirst();
            case 8 -> compact();
            case 10 -> epochAndDate();
            default -> absent();
        };
    }

    /** Reads {@code 2015-10-18T18:01:47,978+02:00}, {@code 2015/10/18 - 8:01:47} and the like. */
    private long yearFirst() {
        int start = in.position;
        int year = in.number(4, 4);
        char separator = (char) in.peek(0);
        if ("-/. ".indexOf(separator) < 0) return absent();
        in.position++;
        int month = in.name(MONTHS);
        if (separator == ' ' && (month == 0 || !isPastYear(year))) return absent();
        if (month == 0) month = in.number(1, 2);
        in.expect(separator);
        in.skip(' ');
        int day = in.number(1, 2);
        boolean underscore = leading && in.skip('_');
        if (!underscore && !in.skip('T') && !in.skip('t')) beforeClock();
        int clockStart = in.position;
        clock(2);
        if (!in.mismatch
                && !underscore
                && clockStart + "18:01".length() == start + ISO_MINUTE_BYTES
                && in.text[clockStart + 2] == ':'
                && exists(year, month, day)) {
            minuteHead = ByteWords.get(in.text, start);
            minuteTail = ByteWords.get(in.text, start + Long.BYTES);
            minuteEpochDay = LocalDate.of(year, month, day).toEpochDay();
            minuteOfDay = secondOfDay / 60;
        }
        meridiemAndZone();
        return instant(year, month, day);
    }

    /** Reads {@code 10/Feb/2026:08:12:03 +0000}, {@code 10 Feb 08:12:03.120} and the like. */
    private long dayFirst() {
        int day = in.number(1, 2);
        char separator = (char) in.peek(0);
        in.position++;
        int month = in.name(MONTHS);
        if (month == 0 || "-/ ".indexOf(separator) < 0) return absent();
        in.expect(separator);
        int year = NO_YEAR;
        if (separator != ' ' || in.digitsAhead() == 4) {
            year = in.number(4, 4);
            if (!in.skip("::") && !in.skip(':')) beforeClock();
        }
        clock(2);
        meridiemAndZone();
        return instant(year, month, day);
    }

    /** Reads {@code Mar 4, 2026 9:15:02 AM}, {@code Mar 4 09:15:02 CET 2026} and BSD syslog. */
    private long monthFirst(boolean hasWeekday) {
        int month = in.name(MONTHS);
        if (month == 0) return absent();
        in.expectPadding();
        int day = in.number(1, 2);
        in.skip(',');
        in.expectPadding();
        if (in.digitsAhead() == 4) {
            int year = in.number(4, 4);
            beforeClock();
            clock(2);
            meridiemAndZone();
            return instant(year, month, day);
        }
        clock(2);
        if (in.mismatch) return NONE;
        int afterClock = in.position;
        int secondsAsWritten = secondOfDay;
        meridiemAndZone();
        int afterZone = in.position;
        int year = in.numberAfter(' ', 4, 4);
        boolean startsIpv6Host = in.peek(0) == ':' && in.peek(1) > ' ';
        if (!in.mismatch
                && (hasWeekday || (isPastYear(year) && in.atTokenEnd() && !startsIpv6Host))) {
            if (zone == null) zone = zones.read();
            return instant(year, month, day);
        }
        in.backTo(afterZone);
        // A host may have a name such as "pm" or "EST". Cisco ends a real zone with a colon.
        boolean mayBeHost =
                afterZone > afterClock
                        && in.peek(0) == ' '
                        && !isDigit(in.text[afterZone - 1])
                        && (zone == null
                                ? in.text[afterZone - 1] != 'M'
                                : !zone.equals(ZoneOffset.UTC));
        if (mayBeHost) {
            in.backTo(afterClock);
            secondOfDay = secondsAsWritten;
            zone = null;
        }
        if (!hasWeekday) shape = Shape.BSD;
        return instant(NO_YEAR, month, day);
    }

    /** Reads {@code 04.03.2026 09:15:02}, {@code 3/4/2026 9:15:02 AM} and the like. */
    private long numeric() {
        int firstDigits = in.digitsAhead();
        int first = in.number(1, 2);
        char separator = (char) in.peek(0);
        if ("-/.".indexOf(separator) < 0) return absent();
        in.position++;
        boolean onlySecondPadded = firstDigits == 1 && in.peek(0) == '0';
        int second = in.number(1, 2);
        if (!in.skip(separator)) return monthAndDay(first, separator, second);
        int yearDigits = in.digitsAhead();
        int year = in.number(2, 4);
        if (!in.skip('-') && !in.skip(':')) beforeClock();
        clock(2);
        boolean american = meridiem() && in.text[in.position - 1] == 'M' && separator == '/';
        zone = zones.read();
        if (yearDigits != 4) return yearDigits == 2 ? ambiguous() : absent();
        if (separator == '.' || first > 12 || first == second) return instant(year, second, first);
        // Australian .NET also writes AM and PM, and pads only the month, which comes second.
        if (second > 12 || (american && !onlySecondPadded)) return instant(year, first, second);
        return ambiguous();
    }

    /** Reads the rest of Android's {@code 03-04 09:15:02.123 1702}. */
    private long monthAndDay(int month, char separator, int day) {
        if (!leading) return absent();
        in.expect(' ');
        int clockStart = in.position;
        clock(2);
        boolean hasMillis = in.position - clockStart == "09:15:02.123".length();
        return separator == '-' && hasMillis ? instant(NO_YEAR, month, day) : ambiguous();
    }

    /** Reads {@code I0304 09:15:02.123456} and {@code I20260304 09:15:02.123456}. */
    private long glog() {
        if ("IWEF".indexOf(in.text[in.position++]) < 0) return absent();
        if (in.digitsAhead() == 8) return compact();
        int date = in.number(4, 4);
        in.expect(' ');
        clock(2);
        return instant(NO_YEAR, date / 100, date % 100);
    }

    /** Reads {@code 20171224T010235Z}, {@code 20171224 01:02:35} and {@code 20171224-1:2:35:89}. */
    private long compact() {
        int date = in.number(8, 8);
        boolean unpadded = in.skip('-');
        if (!unpadded && !in.skip('T')) in.expect(' ');
        if (in.text[in.position - 1] == 'T' && in.digitsAhead() == 6) {
            int time = in.number(6, 6);
            setClock(time / 10_000, time / 100 % 100, time % 100);
            fraction();
        } else {
            clock(unpadded ? 1 : 2);
            if (unpadded && in.peek(0) == ':' && isDigit(in.peek(1)))
                nanos = in.numberAfter(':', 1, 3) * 1_000_000;
        }
        zone = zones.read();
        // Eight digits with another century are an id, or a date in another order.
        if (date / 1_000_000 != 19 && date / 1_000_000 != 20) return absent();
        return instant(date / 10_000, date / 100 % 100, date % 100);
    }

    /** Reads {@code 1117838570 2005.06.03}. */
    private long epochAndDate() {
        long seconds = 0;
        for (int i = 0; i < 10; i++) seconds = seconds * 10 + (in.text[in.position++] - '0');
        in.numberAfter(' ', 4, 4);
        in.numberAfter('.', 2, 2);
        in.numberAfter('.', 2, 2);
        zone = ZoneOffset.UTC;
        return in.mismatch ? NONE : EpochTimes.of(seconds, 0);
    }

    /** Skips the text between a date and its time of day. */
    private void beforeClock() {
        if (in.skip('\t')) return;
        in.skip(',');
        in.expectPadding();
        if (!in.skip("- ") && !in.skip("@ ")) in.skip("at ");
    }

    /** Reads the time of day with its fraction. A leading timestamp may omit the seconds. */
    private void clock(int digitsMin) {
        int hour = in.number(1, 2);
        int minute = in.numberAfter(':', digitsMin, 2);
        boolean hasSeconds = !leading || digitsMin == 1 || in.peek(0) == ':';
        setClock(hour, minute, hasSeconds ? in.numberAfter(':', digitsMin, 2) : 0);
        if (hasSeconds) fraction();
    }

    private void setClock(int hour, int minute, int second) {
        in.mismatch |= hour > 23 || minute > 59 || second > 59;
        secondOfDay = hour * 3600 + minute * 60 + second;
    }

    /** Reads an optional fraction. After a colon, only milliseconds are a fraction. */
    private void fraction() {
        nanos = 0;
        byte mark = in.peek(0);
        if (in.mismatch || (mark != '.' && mark != ',' && mark != ':')) return;
        in.position++;
        int digits = in.digitsAhead();
        if (digits == 0 || (mark == ':' && digits != 3)) {
            in.position--;
        } else if (digits > FRACTION_DIGITS_MAX) {
            in.position += digits;
        } else {
            nanos = in.number(digits, digits);
            for (int i = digits; i < FRACTION_DIGITS_MAX; i++) nanos *= 10;
        }
    }

    private void meridiemAndZone() {
        if (in.peek(0) != 'Z') meridiem();
        zone = zones.read();
    }

    /** Reads an optional AM or PM, and applies it to the time of day. */
    private boolean meridiem() {
        int hour = secondOfDay / 3600;
        if (in.mismatch || hour < 1 || hour > 12) return false;
        int start = in.position;
        if (!in.skip(' ') && !in.skip(NARROW_SPACE)) in.skip(NO_BREAK_SPACE);
        boolean afternoon = in.skip("PM") || in.skip("pm") || in.skip("p.m.");
        if ((afternoon || in.skip("AM") || in.skip("am") || in.skip("a.m.")) && in.atTokenEnd()) {
            secondOfDay += (hour % 12 - hour + (afternoon ? 12 : 0)) * 3600;
            return true;
        }
        in.backTo(start);
        return false;
    }

    /** Without a year, takes the latest year in which the time is at most a day ahead. */
    private long instant(int year, int month, int day) {
        if (in.mismatch) return NONE;
        if (year != NO_YEAR)
            return exists(year, month, day)
                    ? instant(LocalDate.of(year, month, day).toEpochDay())
                    : NONE;
        int latestYear = month == 1 ? clock.year() + 1 : clock.year();
        for (int guess = latestYear; guess >= clock.year() - 1; guess--) {
            long time = instant(guess, month, day);
            if (time != NONE && time / NANOS_PER_SECOND <= clock.nowSeconds() + SECONDS_PER_DAY)
                return time;
        }
        return NONE;
    }

    private long instant(long epochDay) {
        long localSeconds = epochDay * SECONDS_PER_DAY + secondOfDay;
        ZoneOffset doubtful = zones.doubtful();
        if (doubtful != null && (formatHasZone || isLive(localSeconds, doubtful))) {
            zone = doubtful;
            zones.skipDoubtful();
        }
        return EpochTimes.of(
                clock.epochSeconds(localSeconds, zone != null ? zone : clock.zone()), nanos);
    }

    /** A word of the message hardly ever moves a time to the moment at which the line arrives. */
    private boolean isLive(long localSeconds, ZoneOffset offset) {
        return Math.abs(clock.epochSeconds(localSeconds, offset) - clock.nowSeconds())
                <= LIVE_SECONDS_MAX;
    }

    /** Distinguishes a year from another number. East of UTC, the next year starts early. */
    private boolean isPastYear(int year) {
        return year >= EPOCH_YEAR && year <= clock.year() + 1;
    }

    private static boolean exists(int year, int month, int day) {
        return month >= 1
                && month <= 12
                && day >= 1
                && day <= Month.of(month).length(Year.isLeap(year));
    }

    private long absent() {
        in.mismatch = true;
        return NONE;
    }

    private long ambiguous() {
        shape = Shape.AMBIGUOUS;
        return NONE;
    }
}
