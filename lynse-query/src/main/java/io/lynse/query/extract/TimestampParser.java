package io.lynse.query.extract;

import static io.lynse.query.extract.EpochTimes.NANOS_PER_SECOND;
import static io.lynse.query.extract.EpochTimes.NONE;

import io.lynse.query.event.ByteWords;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * Parses the timestamp formats of log lines. Results are nanoseconds since the Unix epoch, or
 * {@link EpochTimes#NONE}. A time without a zone is in UTC. Not thread-safe.
 */
final class TimestampParser {
    private static final int SEARCHED_CHARACTERS = 128;
    private static final int SECONDS_PER_DAY = 86_400;
    private static final int FRACTION_DIGITS_MAX = 9;
    private static final int ZONE_HOURS_MAX = 23;
    private static final int ISO_MINUTE_BYTES = "2015-10-18T18:01".length();
    private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";
    private static final String WEEKDAYS = "MonTueWedThuFriSatSun";

    private final ZoneId zone;
    private final long nowSeconds;
    private final int currentYear;
    private byte[] text = new byte[0];
    private int end;
    private int position;

    /** Set when the text deviates from the format that is being read. */
    private boolean mismatch;

    // The first 16 bytes of the last ISO timestamp, and the start of that minute if read as UTC.
    private long minuteHead;
    private long minuteTail;
    private long minuteSeconds = NONE;

    /** Creates a parser that completes BSD timestamps with the year of {@code nowNanos}. */
    TimestampParser(long nowNanos) {
        this(nowNanos, ZoneOffset.UTC);
    }

    TimestampParser(long nowNanos, ZoneId zone) {
        this.zone = zone;
        nowSeconds = Math.floorDiv(nowNanos, NANOS_PER_SECOND);
        currentYear = LocalDate.ofEpochDay(Math.floorDiv(nowSeconds, SECONDS_PER_DAY)).getYear();
    }

    /** Returns the leftmost valid timestamp that starts in the first 128 characters. */
    long find(byte[] bytes, int offset, int length) {
        boolean inWord = false;
        int characters = 0;
        for (int i = offset; i < offset + length && characters < SEARCHED_CHARACTERS; i++) {
            byte next = bytes[i];
            if ((next & 0xC0) != 0x80) characters++;
            boolean alphanumeric = isDigit(next) || ((next | 0x20) >= 'a' && (next | 0x20) <= 'z');
            if (alphanumeric && !inWord) {
                long time = parsePrefix(bytes, i, offset + length - i);
                if (time != NONE) return time;
            }
            inWord = alphanumeric;
        }
        return NONE;
    }

    /** Returns the timestamp at the start of the text. */
    long parsePrefix(byte[] bytes, int offset, int length) {
        begin(bytes, offset, length);
        long time = isoInKnownMinute();
        return time != NONE ? time : anyFormat();
    }

    /**
     * Reads an ISO timestamp in UTC that has the date, the hour and the minute of the previous one.
     * Returns {@link EpochTimes#NONE} for any other text, and then leaves the position unchanged.
     */
    private long isoInKnownMinute() {
        int at = position + ISO_MINUTE_BYTES;
        if (minuteSeconds == NONE
                || end - at < 4
                || ByteWords.get(text, position) != minuteHead
                || ByteWords.get(text, position + Long.BYTES) != minuteTail
                || text[at] != ':'
                || !isDigit(text[at + 1])
                || text[at + 1] > '5'
                || !isDigit(text[at + 2])) return NONE;
        int seconds = (text[at + 1] - '0') * 10 + (text[at + 2] - '0');
        at += 3;
        int nanos = 0;
        if (text[at] == '.' || text[at] == ',') {
            int unit = (int) NANOS_PER_SECOND;
            for (at++; at < end && isDigit(text[at]) && unit > 1; at++) {
                unit /= 10;
                nanos += (text[at] - '0') * unit;
            }
        }
        boolean hasMore = at < end && (isDigit(text[at]) || text[at] == '+' || text[at] == '-');
        return hasMore ? NONE : EpochTimes.of(minuteSeconds + seconds, nanos);
    }

    private long anyFormat() {
        int digits = digitsAhead();
        return switch (digits) {
            case 0 -> name(WEEKDAYS) > 0 ? ctime() : bsd();
            case 2 -> commonLogFormat();
            case 4 -> iso();
            case 8 -> compact();
            case 10 -> epochAndDate();
            default -> NONE;
        };
    }

    /**
     * Returns the position after the BSD timestamp at the start of the text, or -1. The result does
     * not depend on the current year, because it decides an event's shard.
     */
    int bsdEnd(byte[] bytes, int offset, int length) {
        begin(bytes, offset, length);
        int month = name(MONTHS);
        if (month == 0) return -1;
        int day = paddedDay();
        clock(2);
        return mismatch || day < 1 || day > Month.of(month).maxLength() ? -1 : position;
    }

    /** Reads {@code 2015-10-18 18:01:47,978+02:00}. */
    private long iso() {
        int start = position;
        int year = number(4, 4);
        int month = numberAfter('-', 2, 2);
        int day = numberAfter('-', 2, 2);
        if (!skip('T')) expect(' ');
        int seconds = clock(2);
        int nanos = fraction();
        int beforeZone = position;
        int zoneSeconds = zoneSeconds();
        long time = instant(year, month, day, seconds - zoneSeconds, nanos);
        if (time != NONE && position == beforeZone && !skip('Z') && !zone.equals(ZoneOffset.UTC)) {
            var local = LocalDateTime.of(year, month, day, 0, 0).plusSeconds(seconds);
            return EpochTimes.of(local.atZone(zone).toEpochSecond(), nanos);
        }
        if (time != NONE) {
            minuteHead = ByteWords.get(text, start);
            minuteTail = ByteWords.get(text, start + Long.BYTES);
            minuteSeconds = Math.floorDiv(time, NANOS_PER_SECOND) + zoneSeconds - seconds % 60;
        }
        return time;
    }

    /** Reads {@code 10/Feb/2026:08:12:03 +0000}. */
    private long commonLogFormat() {
        int day = number(2, 2);
        if (!skip('/')) return NONE;
        int month = name(MONTHS);
        int year = numberAfter('/', 4, 4);
        expect(':');
        int seconds = clock(2);
        return instant(year, month, day, seconds - (skip(' ') ? zoneSeconds() : 0), 0);
    }

    /** Reads {@code Dec 04 04:47:44.5 2005} after the weekday. */
    private long ctime() {
        expect(' ');
        int month = name(MONTHS);
        int day = paddedDay();
        int seconds = clock(2);
        int nanos = fraction();
        return instant(numberAfter(' ', 4, 4), month, day, seconds, nanos);
    }

    /** Reads {@code Jun 14 15:16:01}. */
    private long bsd() {
        int month = name(MONTHS);
        if (month == 0) return NONE;
        int day = paddedDay();
        int seconds = clock(2);
        long time = instant(currentYear, month, day, seconds, 0);
        boolean plausible = time != NONE && time / NANOS_PER_SECOND <= nowSeconds + SECONDS_PER_DAY;
        return plausible ? time : instant(currentYear - 1, month, day, seconds, 0);
    }

    /** Reads {@code 20171224-1:2:35:89}. */
    private long compact() {
        int date = number(8, 8);
        expect('-');
        int seconds = clock(1);
        int millis = numberAfter(':', 1, 3);
        return instant(date / 10_000, date / 100 % 100, date % 100, seconds, millis * 1_000_000);
    }

    /** Reads {@code 1117838570 2005.06.03}. */
    private long epochAndDate() {
        long seconds = 0;
        for (int i = 0; i < 10; i++) seconds = seconds * 10 + (text[position++] - '0');
        numberAfter(' ', 4, 4);
        numberAfter('.', 2, 2);
        numberAfter('.', 2, 2);
        return mismatch ? NONE : EpochTimes.of(seconds, 0);
    }

    private long instant(int year, int month, int day, int seconds, int nanos) {
        if (mismatch || month < 1 || month > 12) return NONE;
        if (day < 1 || day > Month.of(month).length(Year.isLeap(year))) return NONE;
        long days = LocalDate.of(year, month, day).toEpochDay();
        return EpochTimes.of(days * SECONDS_PER_DAY + seconds, nanos);
    }

    /** Reads the day of a BSD timestamp, with the spaces around it. */
    private int paddedDay() {
        expect(' ');
        skip(' ');
        int day = number(1, 2);
        expect(' ');
        return day;
    }

    /** Reads hours, minutes and seconds, and returns the seconds since midnight. */
    private int clock(int digitsMin) {
        int hour = number(digitsMin, 2);
        int minute = numberAfter(':', digitsMin, 2);
        int second = numberAfter(':', digitsMin, 2);
        mismatch |= hour > 23 || minute > 59 || second > 59;
        return hour * 3600 + minute * 60 + second;
    }

    /** Reads an optional fraction of a second, and returns it in nanoseconds. */
    private int fraction() {
        int before = position;
        int digits = skip('.') || skip(',') ? digitsAhead() : 0;
        if (digits == 0 || digits > FRACTION_DIGITS_MAX) {
            position = before;
            return 0;
        }
        int nanos = number(digits, digits);
        for (int i = digits; i < FRACTION_DIGITS_MAX; i++) nanos *= 10;
        return nanos;
    }

    /** Reads an optional zone offset. Text that is not a valid offset is not part of the time. */
    private int zoneSeconds() {
        int sign = skip('+') ? 1 : skip('-') ? -1 : 0;
        int digits = sign == 0 ? 0 : digitsAhead();
        int hoursAndMinutes;
        if (digits == 4) {
            hoursAndMinutes = number(4, 4);
        } else if (digits == 2) {
            hoursAndMinutes = number(2, 2) * 100;
            if (!skip(':') || digitsAhead() != 2) return 0;
            hoursAndMinutes += number(2, 2);
        } else {
            return 0;
        }
        int hours = hoursAndMinutes / 100;
        int minutes = hoursAndMinutes % 100;
        return hours > ZONE_HOURS_MAX || minutes > 59 ? 0 : sign * (hours * 3600 + minutes * 60);
    }

    /** Reads a three-letter name. Returns its position in the list from 1, or 0 if absent. */
    private int name(String names) {
        if (position + 3 > end || text[position] > 'Z') return 0;
        for (int i = 0; i < names.length(); i += 3) {
            if (text[position] == names.charAt(i)
                    && text[position + 1] == names.charAt(i + 1)
                    && text[position + 2] == names.charAt(i + 2)) {
                position += 3;
                return i / 3 + 1;
            }
        }
        return 0;
    }

    private int numberAfter(char separator, int digitsMin, int digitsMax) {
        expect(separator);
        return number(digitsMin, digitsMax);
    }

    /** Reads a whole run of digits, so no digit can follow a timestamp. */
    private int number(int digitsMin, int digitsMax) {
        if (mismatch) return 0;
        int from = position;
        int value = 0;
        while (position < end && isDigit(text[position]) && position - from <= digitsMax)
            value = value * 10 + (text[position++] - '0');
        mismatch = position - from < digitsMin || position - from > digitsMax;
        return value;
    }

    private int digitsAhead() {
        int i = position;
        while (i < end && isDigit(text[i])) i++;
        return i - position;
    }

    private void expect(char wanted) {
        mismatch |= !skip(wanted);
    }

    private boolean skip(char wanted) {
        if (position == end || text[position] != wanted) return false;
        position++;
        return true;
    }

    private void begin(byte[] bytes, int offset, int length) {
        text = bytes;
        position = offset;
        end = offset + length;
        mismatch = false;
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }
}
