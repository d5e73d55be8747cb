package io.lynse.query.syntax;

import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.misc.Interval;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.TemporalUnit;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts single tokens to their values. */
final class Tokens {
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\])");
    private static final Pattern DURATION = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,9})?)([a-z]*)");

    private static final int LOOKAHEAD_CHARS_MAX = 256;

    private Tokens() {}

    /** Returns the text without its quotes and escapes. */
    static String text(Token token) {
        String text = token.getText();
        return switch (token.getType()) {
            case PipelineLexer.STRING ->
                    ESCAPE.matcher(text.substring(1, text.length() - 1)).replaceAll("$1");
            case PipelineLexer.QUOTED_NAME ->
                    text.substring(1, text.length() - 1).replace("''", "'");
            default -> text;
        };
    }

    static String fieldName(Token token) {
        String name = text(token);
        if (name.isEmpty())
            throw SyntaxErrors.invalid(token, "the field name is empty", "Name a field.");
        return name;
    }

    /** Converts a quoted RFC 3339 time to nanoseconds since the epoch. */
    static long timeNanos(Token token) {
        try {
            return Duration.between(Instant.EPOCH, OffsetDateTime.parse(text(token))).toNanos();
        } catch (DateTimeParseException | ArithmeticException invalid) {
            throw SyntaxErrors.invalid(
                    token,
                    SyntaxErrors.quote(text(token)) + " is not a time in the years 1678 to 2261",
                    "Write the time as \"2025-01-15T08:00:00Z\".");
        }
    }

    /** Returns a bounded part of the query's text, from the start of a token. */
    static String textFrom(Token token) {
        int start = token.getStartIndex();
        return token.getInputStream().getText(Interval.of(start, start + LOOKAHEAD_CHARS_MAX - 1));
    }

    static String lowerCase(Token token) {
        return token.getText().toLowerCase(Locale.ROOT);
    }

    /** Returns the constants by their names in a query. */
    static <E extends Enum<E>> Map<String, E> byName(E[] constants) {
        return Arrays.stream(constants)
                .collect(
                        Collectors.toUnmodifiableMap(
                                each -> each.name().toLowerCase(Locale.ROOT), Function.identity()));
    }

    static <E> E lookUp(Token token, String kind, Map<String, E> known) {
        E found = known.get(lowerCase(token));
        if (found == null) throw SyntaxErrors.unknown(token, kind, known.keySet());
        return found;
    }

    static long durationNanos(Token token) {
        Matcher parts = DURATION.matcher(text(token).toLowerCase(Locale.ROOT));
        if (parts.matches()) {
            BigDecimal nanos =
                    new BigDecimal(parts.group(1))
                            .multiply(BigDecimal.valueOf(unitMillis(parts.group(2))))
                            .movePointRight(6);
            if (nanos.toBigInteger().bitLength() < Long.SIZE && nanos.longValue() > 0)
                return nanos.longValue();
        }
        throw SyntaxErrors.invalid(
                token,
                SyntaxErrors.quote(token.getText()) + " is not a valid duration",
                "Use a positive number and one of the units ms, s, m, h, d and w, as in 5m."
                        + " The limit is 292 years.");
    }

    /** Returns 0 for an unknown unit, and for one without a fixed length. */
    private static long unitMillis(String name) {
        TemporalUnit unit = TimeExpression.unit(name.isEmpty() ? "s" : name);
        return unit == null || unit.getDuration().toDays() > 7 ? 0 : unit.getDuration().toMillis();
    }
}
