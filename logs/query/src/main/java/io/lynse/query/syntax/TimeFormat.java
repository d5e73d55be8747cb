package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryWork;

import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The formats of {@code strftime}: the directives of C in the POSIX locale, the padding flags of
 * GNU, and the fractions and zone offsets of Splunk.
 */
public final class TimeFormat {
    private static final Pattern FIRST_VERSION = Pattern.compile("(?:[^%]++|%[YmdHMS%])*+%?");
    private static final ZonedDateTime ANY_TIME = Instant.EPOCH.atZone(ZoneOffset.UTC);
    private static final DateTimeFormatter ZONE_NAME =
            DateTimeFormatter.ofPattern("zzz", Locale.US);
    private static final String MODIFIERS = "-_:0123456789";
    private static final String DIRECTIVES =
            "Use %Y %y %C %G %g %m %b %h %B %d %e %j %a %A %u %w %U %W %V %H %k %I %l %p %P %M %S"
                    + " %s %f %N %Q %3N %z %:z %Z %F %T %R %r %D %c %x %X %+ %n %t, or %% for a"
                    + " percent sign.";

    private TimeFormat() {}

    /**
     * Formats a time. Throws INVALID_QUERY for an unknown directive.
     *
     * @param charsMax formatting stops once the text is longer than this
     */
    public static String format(ZonedDateTime time, String format, int charsMax) {
        var text = new StringBuilder();
        int unknown = append(text, format, time, charsMax);
        if (unknown < 0) return text.toString();
        throw new QueryException(
                QueryException.Code.INVALID_QUERY,
                "The computed format of strftime has the " + describe(format, unknown) + ".",
                DIRECTIVES);
    }

    /** Returns -1 if the format is valid. */
    static int indexOfUnknownDirective(String format) {
        return append(new StringBuilder(), format, ANY_TIME, Integer.MAX_VALUE);
    }

    /**
     * Returns the error. It points at the directive if the token is the format, without escapes.
     */
    static QueryException unknownDirective(String format, int index, Token token) {
        var directive = new CommonToken(token);
        if (token.getText().startsWith(format, 1))
            directive.setStartIndex(token.getStartIndex() + 1 + format.codePointCount(0, index));
        return SyntaxErrors.invalid(
                directive, "strftime has the " + describe(format, index), DIRECTIVES);
    }

    private static String describe(String format, int index) {
        int end = format.offsetByCodePoints(letterIndex(format, index), 1);
        return "unknown directive " + SyntaxErrors.quote(format.substring(index, end));
    }

    /** Returns whether release 0.2.0 has all directives of the format. */
    static boolean isInFirstVersion(String format) {
        return FIRST_VERSION.matcher(format).matches();
    }

    /** Returns the index of the first unknown directive, or -1. */
    private static int append(StringBuilder text, String format, ZonedDateTime time, int charsMax) {
        int at = 0;
        while (at < format.length() && text.length() <= charsMax) {
            if (format.charAt(at) != '%' || at == format.length() - 1) {
                text.append(format.charAt(at++));
                continue;
            }
            QueryWork.count(QueryWork.ITEM_STEPS);
            QueryWork.requireRoom(4L * text.length());
            int letter = letterIndex(format, at);
            String value = directive(format.charAt(letter), format.substring(at + 1, letter), time);
            if (value == null) return at;
            text.append(value);
            at = letter + 1;
        }
        return -1;
    }

    private static int letterIndex(String format, int percent) {
        int at = percent + 1;
        while (at < format.length() - 1 && MODIFIERS.indexOf(format.charAt(at)) >= 0) at++;
        return at;
    }

    private static @Nullable String directive(char letter, String modifier, ZonedDateTime time) {
        int weekday = time.getDayOfWeek().getValue();
        return switch (letter) {
            case 'Y' -> number(time.getYear(), 1, '0', modifier);
            case 'y' -> number(Math.floorMod(time.getYear(), 100), 2, '0', modifier);
            case 'C' -> number(time.getYear() / 100, 2, '0', modifier);
            case 'G' -> number(time.get(IsoFields.WEEK_BASED_YEAR), 1, '0', modifier);
            case 'g' ->
                    number(
                            Math.floorMod(time.get(IsoFields.WEEK_BASED_YEAR), 100),
                            2,
                            '0',
                            modifier);
            case 'm' -> number(time.getMonthValue(), 2, '0', modifier);
            case 'd' -> number(time.getDayOfMonth(), 2, '0', modifier);
            case 'e' -> number(time.getDayOfMonth(), 2, ' ', modifier);
            case 'j' -> number(time.getDayOfYear(), 3, '0', modifier);
            case 'u' -> number(weekday, 1, '0', modifier);
            case 'w' -> number(weekday % 7, 1, '0', modifier);
            case 'U' -> number((time.getDayOfYear() + 6 - weekday % 7) / 7, 2, '0', modifier);
            case 'W' -> number((time.getDayOfYear() + 7 - weekday) / 7, 2, '0', modifier);
            case 'V' -> number(time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2, '0', modifier);
            case 'H' -> number(time.getHour(), 2, '0', modifier);
            case 'k' -> number(time.getHour(), 2, ' ', modifier);
            case 'I' -> number((time.getHour() + 11) % 12 + 1, 2, '0', modifier);
            case 'l' -> number((time.getHour() + 11) % 12 + 1, 2, ' ', modifier);
            case 'M' -> number(time.getMinute(), 2, '0', modifier);
            case 'S' -> number(time.getSecond(), 2, '0', modifier);
            case 's' -> number(time.toEpochSecond(), 1, '0', modifier);
            case 'N' -> fraction(time, modifier.isEmpty() ? "9" : modifier);
            case 'f' -> fraction(time, modifier.isEmpty() ? "6" : modifier);
            case 'Q' -> fraction(time, modifier.isEmpty() ? "3" : modifier);
            case 'z' -> zoneOffset(time.getOffset(), modifier);
            default -> modifier.isEmpty() ? text(letter, time) : null;
        };
    }

    private static @Nullable String text(char letter, ZonedDateTime time) {
        return switch (letter) {
            case 'a' -> time.getDayOfWeek().getDisplayName(TextStyle.SHORT, Locale.US);
            case 'A' -> time.getDayOfWeek().getDisplayName(TextStyle.FULL, Locale.US);
            case 'b', 'h' -> time.getMonth().getDisplayName(TextStyle.SHORT, Locale.US);
            case 'B' -> time.getMonth().getDisplayName(TextStyle.FULL, Locale.US);
            case 'p' -> time.getHour() < 12 ? "AM" : "PM";
            case 'P' -> time.getHour() < 12 ? "am" : "pm";
            case 'Z' -> time.getZone().equals(ZoneOffset.UTC) ? "UTC" : ZONE_NAME.format(time);
            case 'F' -> expand("%Y-%m-%d", time);
            case 'T', 'X' -> expand("%H:%M:%S", time);
            case 'R' -> expand("%H:%M", time);
            case 'r' -> expand("%I:%M:%S %p", time);
            case 'D', 'x' -> expand("%m/%d/%y", time);
            case 'c' -> expand("%a %b %e %T %Y", time);
            case '+' -> expand("%a %b %e %T %Z %Y", time);
            case 'n' -> "\n";
            case 't' -> "\t";
            case '%' -> "%";
            default -> null;
        };
    }

    private static String expand(String format, ZonedDateTime time) {
        var text = new StringBuilder();
        append(text, format, time, Integer.MAX_VALUE);
        return text.toString();
    }

    private static @Nullable String number(long value, int width, char padding, String modifier) {
        String digits = Long.toString(value);
        int missing = Math.max(0, width - digits.length());
        return switch (modifier) {
            case "" -> missing == 0 ? digits : String.valueOf(padding).repeat(missing) + digits;
            case "0" -> "0".repeat(missing) + digits;
            case "_" -> " ".repeat(missing) + digits;
            case "-" -> digits;
            default -> null;
        };
    }

    private static @Nullable String fraction(ZonedDateTime time, String digits) {
        if (digits.length() != 1 || digits.charAt(0) < '1' || digits.charAt(0) > '9') return null;
        return Integer.toString(1_000_000_000 + time.get(ChronoField.NANO_OF_SECOND))
                .substring(1, 1 + Integer.parseInt(digits));
    }

    private static @Nullable String zoneOffset(ZoneOffset offset, String modifier) {
        int seconds = Math.abs(offset.getTotalSeconds());
        String hours =
                (offset.getTotalSeconds() < 0 ? "-" : "+") + number(seconds / 3600, 2, '0', "");
        String minutes = number(seconds / 60 % 60, 2, '0', "");
        return switch (modifier) {
            case "" -> hours + minutes;
            case ":" -> hours + ":" + minutes;
            case "::" -> hours + ":" + minutes + ":" + number(seconds % 60, 2, '0', "");
            case ":::" -> seconds % 3600 == 0 ? hours : hours + ":" + minutes;
            default -> null;
        };
    }
}
