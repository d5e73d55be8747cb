package io.lynse.query.logql.template.time;

import org.jspecify.annotations.Nullable;

import java.time.LocalDate;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a time in a {@link Layout}. */
public final class TimeParser {
    private static final int ABSENT = Integer.MIN_VALUE;
    private static final int HALF_YEAR_SECONDS = 183 * GoTime.DAY_SECONDS;
    private static final String HOURS = "[+-]0*(?:2[0-3]|1?\\d)(?!\\d)";
    private static final Pattern ZONE_NAME =
            Pattern.compile(
                    "UTC|ChST|MeST|GMT(?:"
                            + HOURS
                            + ")?|(?=...)"
                            + HOURS
                            + "|(?:WITA|[A-Z]{3,4}T|[A-Z]{3})(?![A-Z])");

    private final String text;
    private int at;
    private boolean failed;

    private int year;
    private int month = ABSENT;
    private int day = ABSENT;
    private int dayOfYear = ABSENT;
    private int hour;
    private int minute;
    private int second;
    private int nanos;
    private int halfOfDay = ABSENT;
    private int offsetSeconds = ABSENT;
    private String zoneName = "";

    private TimeParser(String text) {
        this.text = text;
    }

    /**
     * Returns {@link GoTime#ZERO} if the text does not match.
     *
     * @param zone applies if the text has no offset
     */
    public static GoTime parse(String layout, String text, Zone zone) {
        var parser = new TimeParser(text);
        parser.read(layout);
        LocalDate date = parser.failed || parser.at < text.length() ? null : parser.date();
        return date == null ? GoTime.ZERO : parser.time(date, zone);
    }

    private void read(String layout) {
        boolean afterSpace = false;
        for (int index = 0; index < layout.length() && !failed; ) {
            String element = Layout.elementAt(layout, index);
            char literal = layout.charAt(index);
            index += Math.max(element.length(), 1);
            if (!element.isEmpty()) readElement(element);
            else if (literal != ' ') require(take(literal));
            else if (!afterSpace) readSpaces();
            afterSpace = literal == ' ';
            // The seconds can have a fraction that the layout lacks.
            if ((element.equals("5") || element.equals("05"))
                    && atFraction()
                    && !Layout.isFraction(nextElement(layout, index)))
                readFraction(Integer.MAX_VALUE);
        }
    }

    private static String nextElement(String layout, int from) {
        for (int index = from; index < layout.length(); index++) {
            String element = Layout.elementAt(layout, index);
            if (!element.isEmpty()) return element;
        }
        return "";
    }

    private void readSpaces() {
        require(at == text.length() || text.charAt(at) == ' ');
        while (text.startsWith(" ", at)) at++;
    }

    private void readElement(String element) {
        int digits = element.length();
        switch (element) {
            case "2006" -> year = number(4, 4, 0, 9999);
            case "06" -> year = 1969 + (number(2, 2, 0, 99) + 31) % 100;
            case "January", "Jan" -> month = name(Layout.MONTHS, digits == 3) + 1;
            case "1", "01" -> month = number(digits, 2, 1, 12);
            case "Monday", "Mon" -> name(Layout.WEEKDAYS, digits == 3);
            case "2", "02" -> day = number(digits, 2, 0, 99);
            case "_2" -> {
                take(' ');
                day = number(1, 2, 0, 99);
            }
            case "002" -> dayOfYear = number(3, 3, 1, 366);
            case "__2" -> {
                if (take(' ')) take(' ');
                dayOfYear = number(1, 3, 1, 366);
            }
            case "15" -> hour = number(1, 2, 0, 23);
            case "3", "03" -> hour = number(digits, 2, 0, 12);
            case "4", "04" -> minute = number(digits, 2, 0, 59);
            case "5", "05" -> second = number(digits, 2, 0, 59);
            case "PM", "pm" -> {
                halfOfDay = text.startsWith(element, at) ? 1 : 0;
                require(halfOfDay == 1 || text.startsWith(element.equals("PM") ? "AM" : "am", at));
                if (!failed) at += 2;
            }
            case "MST" -> {
                Matcher name = ZONE_NAME.matcher(text).region(at, text.length());
                require(name.lookingAt());
                if (!failed) zoneName = name.group();
                if (!failed) at = name.end();
            }
            default -> {
                if (!Layout.isFraction(element)) readOffset(element);
                else if (element.endsWith("0"))
                    require(atFraction() && readFraction(digits - 1) == digits - 1);
                else if (atFraction()) readFraction(Integer.MAX_VALUE);
            }
        }
    }

    private void readOffset(String element) {
        if (element.startsWith("Z") && take('Z')) {
            zoneName = Zone.UTC.name();
            return;
        }
        int sign = take('-') ? -1 : 1;
        require(sign < 0 || take('+'));
        int seconds = 3600 * number(2, 2, 0, 24);
        int parts = element.replace(":", "").length() / 2;
        for (int part = 1; part < parts; part++) {
            require(!element.contains(":") || take(':'));
            seconds += (part == 1 ? 60 : 1) * number(2, 2, 0, 60);
        }
        offsetSeconds = sign * seconds;
    }

    private boolean atFraction() {
        return (text.startsWith(".", at) || text.startsWith(",", at))
                && Layout.isBetween(text, at + 1, '0', '9');
    }

    /** Returns the number of digits. */
    private int readFraction(int digitsMax) {
        int start = ++at;
        nanos = 0;
        for (int unit = 100_000_000;
                at - start < digitsMax && Layout.isBetween(text, at, '0', '9');
                unit /= 10) nanos += unit * (text.charAt(at++) - '0');
        return at - start;
    }

    private int number(int digitsMin, int digitsMax, int min, int max) {
        int start = at;
        int value = 0;
        while (at - start < digitsMax && Layout.isBetween(text, at, '0', '9'))
            value = 10 * value + (text.charAt(at++) - '0');
        require(at - start >= digitsMin && value >= min && value <= max);
        return value;
    }

    private int name(List<String> names, boolean isShort) {
        for (int index = 0; index < names.size(); index++) {
            int length = isShort ? 3 : names.get(index).length();
            if (text.regionMatches(true, at, names.get(index), 0, length)) {
                at += length;
                return index;
            }
        }
        failed = true;
        return 0;
    }

    private boolean take(char wanted) {
        boolean found = at < text.length() && text.charAt(at) == wanted;
        if (found) at++;
        return found;
    }

    private void require(boolean condition) {
        failed |= !condition;
    }

    /** Returns null if the date does not exist, or if its parts contradict each other. */
    private @Nullable LocalDate date() {
        if (dayOfYear == ABSENT) {
            YearMonth yearMonth = YearMonth.of(year, month == ABSENT ? 1 : month);
            int dayOfMonth = day == ABSENT ? 1 : day;
            return yearMonth.isValidDay(dayOfMonth) ? yearMonth.atDay(dayOfMonth) : null;
        }
        if (dayOfYear > Year.of(year).length()) return null;
        LocalDate date = LocalDate.ofYearDay(year, dayOfYear);
        return (month == ABSENT || month == date.getMonthValue())
                        && (day == ABSENT || day == date.getDayOfMonth())
                ? date
                : null;
    }

    private GoTime time(LocalDate date, Zone zone) {
        if (halfOfDay == 1 && hour < 12) hour += 12;
        else if (halfOfDay == 0 && hour == 12) hour = 0;
        long wall = date.atTime(hour, minute, second).toEpochSecond(ZoneOffset.UTC);
        if (zoneName.equals(Zone.UTC.name())) return new GoTime(wall, nanos, Zone.UTC);
        if (offsetSeconds != ABSENT) {
            long seconds = wall - offsetSeconds;
            boolean isInZone =
                    zone.offsetSeconds(seconds) == offsetSeconds
                            && (zoneName.isEmpty() || zoneName.equals(zone.abbreviation(seconds)));
            return new GoTime(
                    seconds, nanos, isInZone ? zone : Zone.fixed(zoneName, offsetSeconds));
        }
        if (zoneName.isEmpty()) return new GoTime(zone.epochSeconds(wall), nanos, zone);
        for (int halfYears = 0; halfYears <= 2; halfYears++) {
            // The abbreviation can be that of another season.
            long sample = zone.epochSeconds(wall) + halfYears * (HALF_YEAR_SECONDS / 2L);
            if (zoneName.equals(zone.abbreviation(sample)))
                return new GoTime(wall - zone.offsetSeconds(sample), nanos, zone);
        }
        // Go reads the clock of an unknown abbreviation as UTC, even that of GMT+3.
        int hours =
                zoneName.startsWith("GMT") && zoneName.length() > 3
                        ? Integer.parseInt(zoneName.substring(3))
                        : 0;
        return new GoTime(wall, nanos, Zone.fixed(zoneName, 3600 * hours));
    }
}
