package io.lynse.events.extract;

import static io.lynse.events.extract.TextCursor.isAlphanumeric;
import static io.lynse.events.extract.TextCursor.isDigit;
import static io.lynse.events.extract.TextCursor.isLetter;
import static io.lynse.events.extract.TextCursor.isUpperCase;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Set;

/**
 * Reads the zone that follows a time of day. The message follows in the same place, so the more a
 * spelling looks like an ordinary number or word, the stricter its rule is. Not thread-safe.
 */
final class ZoneReader {
    private static final Set<String> REGIONS = ZoneId.getAvailableZoneIds();
    private static final int REGION_BYTES_MAX = 40;
    private static final int ABBREVIATION_LETTERS_MAX = 4;
    private static final int HOURS_EAST_MAX = 14;
    private static final int HOURS_WEST_MAX = 12;

    private final TextCursor in;
    private final ZoneId sender;
    private @Nullable ZoneOffset doubtful;
    private int doubtfulEnd;

    ZoneReader(TextCursor in, ZoneId sender) {
        this.in = in;
        this.sender = sender;
    }

    /** Forgets the previous timestamp. */
    void reset() {
        doubtful = null;
    }

    /**
     * Returns the offset that {@link #read} left to the message, as in {@code +1200 credits} or
     * {@code SAST scan}, or null. The text alone cannot show that such an offset is a zone.
     */
    @Nullable ZoneOffset doubtful() {
        return doubtful;
    }

    /** Moves the position past the {@link #doubtful} offset, which is a zone after all. */
    void skipDoubtful() {
        in.position = doubtfulEnd;
    }

    /** Reads a zone. If none follows, returns null and leaves the position unchanged. */
    @Nullable ZoneId read() {
        if (in.mismatch) return null;
        byte first = in.peek(0);
        if ((first == 'Z' || first == 'z') && !isLetter(in.peek(1))) {
            in.position++;
            return ZoneOffset.UTC;
        }
        int start = in.position;
        boolean spaced = in.skip(' ');
        ZoneId zone =
                switch (in.peek(0)) {
                    case '+', '-' -> offset(spaced, 2);
                    case '[' -> enclosed(']');
                    case '(' -> enclosed(')');
                    default -> named();
                };
        if (zone == null) in.backTo(start);
        return zone;
    }

    /** Reads {@code +08}, {@code +0800} or {@code +08:00}. */
    private @Nullable ZoneOffset offset(boolean spaced, int hourDigitsMin) {
        int sign = in.text[in.position++] == '+' ? 1 : -1;
        int digits = in.digitsAhead();
        int hours = in.number(1, 4);
        int minutes = 0;
        boolean accepted;
        boolean mayBeQuantity = false;
        if (digits == 4) {
            minutes = hours % 100;
            hours /= 100;
            accepted = !spaced || in.atTokenEnd();
            mayBeQuantity = spaced && hours >= 10 && lowerCaseWordFollows();
        } else if (digits <= 2 && in.peek(0) == ':' && isDigit(in.peek(1))) {
            minutes = in.numberAfter(':', 2, 2);
            // 12:00:00-12:30:00 is a range of times.
            boolean secondsFollow = in.peek(0) == ':' && isDigit(in.peek(1));
            accepted =
                    !(sign < 0 && secondsFollow && !isDigit(in.peek(3)))
                            && (digits == 2 || !spaced || sign > 0);
        } else {
            accepted = digits >= hourDigitsMin && digits <= 2 && in.atTokenEnd();
            // Only a zone has a leading zero, but "-10 items" is a number.
            mayBeQuantity = spaced && hours >= 10 && textFollows(false);
        }
        boolean inUse =
                hours <= (sign > 0 ? HOURS_EAST_MAX : HOURS_WEST_MAX)
                        && minutes < 60
                        && minutes % 15 == 0;
        if (!accepted || !inUse || in.mismatch) return null;
        return unlessMessage(
                ZoneOffset.ofTotalSeconds(sign * (hours * 3600 + minutes * 60)), mayBeQuantity);
    }

    /** Reads {@code [Europe/Paris]} or {@code (UTC+8)}. An abbreviation there would be a tag. */
    private @Nullable ZoneId enclosed(char closing) {
        in.position++;
        ZoneId zone = in.skip("UTC") || in.skip("GMT") ? universal() : region();
        return in.skip(closing) ? zone : null;
    }

    private @Nullable ZoneId named() {
        if (!isUpperCase(in.peek(0))) return null;
        int letters = in.lettersAhead();
        if (in.peek(letters) == '/') return region();
        if (letters == 3 && (in.skip("UTC") || in.skip("GMT"))) return universal();
        if (letters == 1) return in.skip('Z') && in.atTokenEnd() ? ZoneOffset.UTC : null;
        // Every abbreviation ends in one of these letters, and few log levels do.
        if (letters > ABBREVIATION_LETTERS_MAX || "TKZBA".indexOf(in.peek(letters - 1)) < 0)
            return null;
        String abbreviation = FieldNameCache.get(in.text, in.position, letters);
        in.position += letters;
        if (!in.atTokenEnd()) return null;
        return unlessMessage(
                ZoneAbbreviations.offset(abbreviation, sender),
                ZoneAbbreviations.isWord(abbreviation) && textFollows(true));
    }

    private @Nullable ZoneOffset unlessMessage(
            @Nullable ZoneOffset offset, boolean mayStartMessage) {
        if (!mayStartMessage || levelFollows()) return offset;
        doubtful = offset;
        doubtfulEnd = in.position;
        return null;
    }

    /** Reads the optional offset after {@code UTC} or {@code GMT}. */
    private @Nullable ZoneId universal() {
        int start = in.position;
        boolean spaced = in.skip(' ');
        if (in.peek(0) == '+' || in.peek(0) == '-') {
            ZoneOffset offset = offset(spaced, spaced ? 2 : 1);
            if (offset != null) return offset;
        }
        in.backTo(start);
        return isAlphanumeric(in.peek(0)) ? null : ZoneOffset.UTC;
    }

    /** Reads {@code America/Port-au-Prince}. */
    private @Nullable ZoneId region() {
        int length = in.lettersAhead();
        if (in.peek(length) != '/') return null;
        while (length < REGION_BYTES_MAX
                && (isAlphanumeric(in.peek(length)) || "/_+-".indexOf(in.peek(length)) >= 0))
            length++;
        var name = new String(in.text, in.position, length, StandardCharsets.US_ASCII);
        in.position += length;
        return REGIONS.contains(name) ? ZoneId.of(name) : null;
    }

    /** Recognizes a unit or a noun, and not {@code web-1}, {@code user=ann} or {@code app[7]}. */
    private boolean lowerCaseWordFollows() {
        if (in.peek(0) != ' ' || !isLetter(in.peek(1)) || isUpperCase(in.peek(1))) return false;
        int start = in.position++;
        in.position += in.lettersAhead();
        boolean isWord = in.atTokenEnd() && in.peek(0) != '[' && in.peek(0) != '@';
        in.position = start;
        return isWord;
    }

    /** Recognizes {@code INFO} and PostgreSQL's {@code LOG:} after the space at the position. */
    private boolean levelFollows() {
        int start = in.position++;
        int letters = in.lettersAhead();
        boolean isLevel =
                (letters > 0 && LineHeader.isLevel(in.text, in.position, in.position + letters))
                        || in.skip("LOG:");
        in.position = start;
        return isLevel;
    }

    /** Returns whether a space and then a word, or a number that is not a year, follow. */
    private boolean textFollows(boolean alsoCapitals) {
        byte next = in.peek(1);
        if (in.peek(0) != ' ') return false;
        if (isLetter(next)) return alsoCapitals || !isUpperCase(next);
        in.position++;
        int digits = in.digitsAhead();
        in.position--;
        return digits > 0 && digits != 4;
    }
}
