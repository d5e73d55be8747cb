package io.lynse.query.syntax;

import io.lynse.events.extract.ZoneAbbreviations;
import io.lynse.query.api.QueryException;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A compiled format of {@code strptime}. Blanks match any number of blanks, names ignore case, and
 * text after the last directive is ignored. Immutable.
 */
public final class TimePattern {
    private static final Map<Character, String> COMBINATIONS =
            Map.of(
                    'F', "%Y-%m-%d",
                    'T', "%H:%M:%S",
                    'X', "%H:%M:%S",
                    'R', "%H:%M",
                    'r', "%I:%M:%S %p",
                    'D', "%m/%d/%y",
                    'x', "%m/%d/%y",
                    'c', "%a %b %e %H:%M:%S %Y",
                    '+', "%a %b %e %H:%M:%S %Z %Y");
    private static final Pattern DIRECTIVE = Pattern.compile("%([-_:0-9]*)(.)", Pattern.DOTALL);
    private static final Pattern FRACTION = Pattern.compile("\\d{1,9}");
    private static final Pattern ONE_OR_TWO_DIGITS = Pattern.compile("\\d\\d?");
    private static final Pattern ZONE =
            Pattern.compile(
                    "(?:UTC|GMT)?[+-]\\d\\d?(?::?\\d\\d){0,2}|[A-Za-z]++(?:/[\\w+-]++){0,2}");
    private static final Map<Character, Pattern> TEXTS =
            Map.of(
                    'Y', Pattern.compile("\\d{1,4}"),
                    'j', Pattern.compile("\\d{1,3}"),
                    's', Pattern.compile("-?\\d{1,11}(?!\\d)"),
                    'b', names(Month.values()),
                    'a', names(DayOfWeek.values()),
                    'p', Pattern.compile("(?i)[ap]m"),
                    'z', ZONE);

    /** One directive, or with the letter 0 one literal character. */
    private record Step(char letter, Pattern text) {}

    private final List<Step> steps = new ArrayList<>();

    private TimePattern() {}

    private static Pattern names(Enum<?>[] constants) {
        return Pattern.compile(
                Stream.of(constants)
                        .map(each -> each.name() + "|" + each.name().substring(0, 3))
                        .collect(Collectors.joining("|")),
                Pattern.CASE_INSENSITIVE);
    }

    /** Throws INVALID_QUERY for an unknown directive. */
    public static TimePattern compile(String format) {
        if (format.length() > 200) throw invalid("more than 200 characters");
        var pattern = new TimePattern();
        pattern.add(format);
        return pattern;
    }

    private void add(String format) {
        Matcher directive = DIRECTIVE.matcher(format);
        for (int at = 0; at < format.length(); ) {
            if (directive.region(at, format.length()).lookingAt()) {
                addDirective(directive.group(2).charAt(0), directive.group(1), directive.group());
                at = directive.end();
            } else {
                int character = format.codePointAt(at);
                addLiteral(Character.toString(character));
                at += Character.charCount(character);
            }
        }
    }

    private void addLiteral(String character) {
        if (!character.isBlank())
            steps.add(new Step('\0', Pattern.compile(Pattern.quote(character))));
    }

    private void addDirective(char letter, String modifier, String written) {
        switch (letter) {
            case '%' -> addLiteral("%");
            case 'n', 't' -> {}
            case 'Y', 'j', 's', 'b', 'a', 'p', 'z' -> addStep(letter);
            case 'B', 'h' -> addStep('b');
            case 'A' -> addStep('a');
            case 'P' -> addStep('p');
            case 'Z' -> addStep('z');
            case 'y', 'm', 'd', 'H', 'I', 'M', 'S' -> addStep(letter);
            case 'e' -> addStep('d');
            case 'k' -> addStep('H');
            case 'l' -> addStep('I');
            case 'N', 'Q', 'f' -> {
                // In "%s%3N", nothing but the number of digits separates the two parts.
                boolean followsSeconds = !steps.isEmpty() && steps.getLast().letter == 's';
                int usual = letter == 'Q' ? 3 : letter == 'f' ? 6 : 9;
                String digits = modifier.matches("[1-9]") ? modifier : String.valueOf(usual);
                if (followsSeconds) {
                    steps.removeLast();
                    steps.add(
                            new Step(
                                    's',
                                    Pattern.compile("\\d{1,11}(?=\\d{" + digits + "}(?!\\d))")));
                }
                steps.add(new Step('N', FRACTION));
            }
            default -> {
                String combination = COMBINATIONS.get(letter);
                if (combination == null)
                    throw invalid("the unknown directive " + SyntaxErrors.quote(written));
                add(combination);
            }
        }
    }

    private void addStep(char letter) {
        steps.add(new Step(letter, TEXTS.getOrDefault(letter, ONE_OR_TWO_DIGITS)));
    }

    private static QueryException invalid(String problem) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "The format for reading a time has " + problem + ".",
                "Use %Y %y %m %b %B %d %e %j %a %A %H %k %I %l %p %M %S %s %f %N %Q %3N %z %Z %F %T"
                        + " %R %r %D %c %x %X %+, or %% for a percent sign.");
    }

    /** Returns whether the result depends on the current date. */
    public boolean needsToday() {
        return steps.stream().noneMatch(step -> "Yys".indexOf(step.letter) >= 0);
    }

    /**
     * Returns null if the text does not match, or is not a valid time.
     *
     * @param now supplies the zone if the text has none, and the parts of the date before its first
     */
    public @Nullable Instant parse(String text, ZonedDateTime now) {
        var parts = new HashMap<Character, String>();
        int at = 0;
        for (Step step : steps) {
            while (at < text.length() && Character.isWhitespace(text.charAt(at))) at++;
            Matcher match = step.text.matcher(text).region(at, text.length());
            if (!match.lookingAt()) return null;
            parts.put(step.letter, match.group());
            at = match.end();
        }
        try {
            return resolve(parts, now);
        } catch (DateTimeException invalid) {
            return null;
        }
    }

    private static Instant resolve(Map<Character, String> parts, ZonedDateTime now) {
        int nanos = Integer.parseInt((parts.getOrDefault('N', "") + "000000000").substring(0, 9));
        String epoch = parts.get('s');
        if (epoch != null)
            return Instant.ofEpochSecond(
                    Long.parseLong(epoch), epoch.startsWith("-") ? -nanos : nanos);
        int hour = number(parts, 'H', 0);
        if (parts.containsKey('I')) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(number(parts, 'I', 0)) % 12;
        }
        if (hour < 12 && parts.getOrDefault('p', "").equalsIgnoreCase("pm")) hour += 12;
        int second = number(parts, 'S', 0);
        var time = LocalTime.of(hour, number(parts, 'M', 0), second == 60 ? 59 : second, nanos);
        String zone = parts.get('z');
        return date(parts, now.toLocalDate())
                .atTime(time)
                .atZone(zone == null ? now.getZone() : zone(zone, now.getZone()))
                .toInstant();
    }

    private static LocalDate date(Map<Character, String> parts, LocalDate today) {
        int shortYear = number(parts, 'y', -1);
        int year =
                shortYear < 0
                        ? number(parts, 'Y', today.getYear())
                        : shortYear + (shortYear < 69 ? 2000 : 1900);
        if (parts.containsKey('j')) return LocalDate.ofYearDay(year, number(parts, 'j', 1));
        boolean hasYear = shortYear >= 0 || parts.containsKey('Y');
        int month = number(parts, 'm', hasYear ? 1 : today.getMonthValue());
        String name = parts.get('b');
        for (Month each : Month.values()) {
            if (name != null && each.name().regionMatches(true, 0, name, 0, 3))
                month = each.getValue();
        }
        boolean hasMonth = name != null || parts.containsKey('m');
        return LocalDate.of(
                year, month, number(parts, 'd', hasYear || hasMonth ? 1 : today.getDayOfMonth()));
    }

    private static ZoneId zone(String text, ZoneId user) {
        if (text.equalsIgnoreCase("z")) return ZoneOffset.UTC;
        ZoneOffset abbreviated = ZoneAbbreviations.offset(text, user);
        return abbreviated != null ? abbreviated : ZoneId.of(text);
    }

    private static int number(Map<Character, String> parts, char letter, int defaultValue) {
        String digits = parts.get(letter);
        return digits == null ? defaultValue : Integer.parseInt(digits);
    }
}
