package io.lynse.events.extract;

import static io.lynse.events.extract.EpochTimes.NANOS_PER_SECOND;
import static io.lynse.events.extract.EpochTimes.NONE;
import static io.lynse.events.extract.SenderClock.SECONDS_PER_DAY;
import static io.lynse.events.extract.TextCursor.isAlphanumeric;
import static io.lynse.events.extract.TextCursor.isDigit;
import static io.lynse.events.extract.TextCursor.isUpperCase;

import io.lynse.events.extract.TimestampParser.Shape;

/**
 * Finds the first timestamp in a line of text. If that timestamp is not readable, the search ends,
 * because any later date belongs to the message. The accessors describe the last search. Not
 * thread-safe.
 */
final class LineTimes {
    private static final int SEARCHED_CHARACTERS = 128;

    /** A time of day that starts this early is part of the line's own timestamp. */
    private static final int HEADER_CHARACTERS = 40;

    private static final int EPOCH_SECONDS_DIGITS = 10;
    private static final long BARE_EPOCH_AGE_SECONDS_MAX = 5L * 365 * SECONDS_PER_DAY;

    private final TextCursor in = new TextCursor();
    private final TimestampParser timestamps;
    private final SenderClock clock;

    private int start;
    private boolean leading;
    private boolean hasZone;
    private boolean unreadable;
    private Shape leadingShape = Shape.ABSENT;
    private int leadingEnd;

    LineTimes(TimestampParser timestamps, SenderClock clock) {
        this.timestamps = timestamps;
        this.clock = clock;
    }

    /** Returns the time of the first timestamp in the first 128 characters. */
    long find(byte[] text, int from, int to) {
        long time = findLeading(text, from, to);
        return leading ? time : search(text, from, to);
    }

    /** Like {@link #find}, but only for a timestamp that starts the line. */
    long findLeading(byte[] text, int from, int to) {
        start = from < to && text[from] == '[' ? from + 1 : from;
        long time = timestamps.parseLeading(text, start, to);
        leadingShape = timestamps.shape();
        leadingEnd = timestamps.end();
        leading = true;
        hasZone = timestamps.hasZone();
        unreadable = leadingShape == Shape.AMBIGUOUS;
        if (time != NONE || unreadable) return time;
        if (leadingShape == Shape.ABSENT) {
            hasZone = true;
            time = leadingEpoch(text, start, to);
            if (time != NONE) return time;
        }
        leading = false;
        return NONE;
    }

    /** Returns the position of the timestamp. */
    int start() {
        return start;
    }

    /** Returns whether the timestamp starts the line. */
    boolean isLeading() {
        return leading;
    }

    boolean hasZone() {
        return hasZone;
    }

    /** Returns whether the line has a timestamp that does not identify a day. */
    boolean isUnreadable() {
        return unreadable;
    }

    /** Returns what starts the line, even if the date does not exist. */
    Shape leadingShape() {
        return leadingShape;
    }

    int leadingEnd() {
        return leadingEnd;
    }

    private long search(byte[] text, int from, int to) {
        boolean inWord = false;
        int characters = 0;
        int skippedTo = from;
        for (int i = from; i < to && characters < SEARCHED_CHARACTERS; i++) {
            byte next = text[i];
            if ((next & 0xC0) != 0x80) characters++;
            boolean startsWord = !inWord;
            inWord = isAlphanumeric(next);
            if (!startsWord || i < skippedTo || !(isDigit(next) || isUpperCase(next))) continue;
            start = i;
            long time = timestamps.parseInside(text, i, to);
            hasZone = timestamps.hasZone();
            if (time != NONE) return time;
            if (timestamps.shape() == Shape.ABSENT) {
                if (!isDigit(next)) continue;
                byte previous = i == from ? (byte) ' ' : text[i - 1];
                if (previous == '(') {
                    hasZone = true;
                    time = auditEpoch(text, from, i, to);
                    if (time != NONE) return time;
                }
                unreadable =
                        characters <= HEADER_CHARACTERS
                                && (previous == ' ' || previous == '[')
                                && isLoneClock(text, i, to, i == from);
            } else {
                unreadable = timestamps.shape() == Shape.AMBIGUOUS;
                skippedTo = timestamps.end();
            }
            if (unreadable) break;
        }
        return NONE;
    }

    /** Reads the epoch time of Squid, Nagios or Mosquitto, and not an id of the same length. */
    private long leadingEpoch(byte[] text, int from, int to) {
        in.begin(text, from, to);
        int digits = in.digitsAhead();
        if (digits < EPOCH_SECONDS_DIGITS || digits % 3 != 1) return NONE;
        in.position += digits;
        boolean hasFraction = in.skip('.');
        in.position += in.digitsAhead();
        if (!in.atTokenEnd()) return NONE;
        long time = EpochTimes.parse(text, from, in.position - from);
        long ageSeconds = clock.nowSeconds() - time / NANOS_PER_SECOND;
        if (time == NONE || ageSeconds < -SECONDS_PER_DAY) return NONE;
        if (hasFraction) return EpochTimes.isPlausible(time, clock.nowSeconds()) ? time : NONE;
        return ageSeconds <= BARE_EPOCH_AGE_SECONDS_MAX && !timestampFollows() ? time : NONE;
    }

    /** Reads the time in {@code audit(1772615702.123:4401)}. */
    private long auditEpoch(byte[] text, int from, int at, int to) {
        String prefix = "audit(";
        int length = "1772615702.123".length();
        in.begin(text, Math.max(from, at - prefix.length()), to);
        return in.skip(prefix) && in.peek(length) == ':'
                ? EpochTimes.parse(text, at, length)
                : NONE;
    }

    /** Recognizes {@code 09:15:02}, {@code 9:15AM} and, at the start, {@code 081109 203615}. */
    private boolean isLoneClock(byte[] text, int from, int to, boolean startsLine) {
        in.begin(text, from, to);
        if (startsLine && in.digitsAhead() == 6) {
            in.number(6, 6);
            in.numberAfter(' ', 6, 6);
        } else {
            in.number(1, 2);
            in.numberAfter(':', 2, 2);
            if (!in.skip("AM") && !in.skip("PM")) in.numberAfter(':', 2, 2);
            // A fourth pair makes it a MAC or IPv6 address.
            if (in.peek(0) == ':' && in.peek(3) == ':') return false;
        }
        return !in.mismatch && !timestampFollows();
    }

    /** Returns whether only punctuation separates the position from a readable timestamp. */
    private boolean timestampFollows() {
        int at = in.position;
        while (at < in.end && !isAlphanumeric(in.text[at])) at++;
        return timestamps.parseInside(in.text, at, in.end) != NONE;
    }
}
