package io.lynse.model;

import static io.lynse.model.CollectionProperties.EXPIRE_AFTER;
import static io.lynse.model.CollectionProperties.EXPIRE_FIELD;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.text.Quantities;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Defines the expired rows of a collection as a filter. If a value has several possible meanings,
 * the latest time applies. A value that is not clearly a time never expires.
 *
 * @param field the name of the time field, in which dots separate nested keys
 * @param after the duration from the field's time until the row expires
 */
public record ExpiryRule(String field, Duration after) {
    private static final Pattern FIELD =
            Pattern.compile("[^.'\"\\\\\\[\\]]+(\\.[^.'\"\\\\\\[\\]]+)*");
    private static final int FIELD_CHARS_MAX = 100;

    /** Unix times from 2001 to 2286 have 10 digits in seconds, and 13 digits in milliseconds. */
    private static final long SECONDS_MIN = 1_000_000_000L;

    private static final long SECONDS_LIMIT = 10 * SECONDS_MIN;

    /** Programs write the Unix epoch or the year 1 for a time that is not set. */
    private static final String TIME_MIN = "1970-01-03";

    /** The last time zone is this far behind UTC. */
    private static final Duration ZONE_LAG_MAX = Duration.ofHours(12);

    public ExpiryRule {
        field = validateField(field);
    }

    /**
     * Returns the rule of a collection, if it has one.
     *
     * @throws LynseException InvalidArgument if a property is invalid
     */
    public static Optional<ExpiryRule> of(Map<String, String> properties) {
        String field = properties.get(EXPIRE_FIELD);
        if (field == null) return Optional.empty();
        String after = properties.get(EXPIRE_AFTER);
        return Optional.of(
                new ExpiryRule(field, after == null ? Duration.ZERO : parseAfter(after)));
    }

    static String validateField(String field) {
        if (field.length() <= FIELD_CHARS_MAX && FIELD.matcher(field).matches()) return field;
        throw new LynseException(
                LynseError.invalid(
                        EXPIRE_FIELD,
                        "expire_field must be a name such as expires_at or meta.created, without"
                                + " quotes, brackets or backslashes, and with at most "
                                + FIELD_CHARS_MAX
                                + " characters"));
    }

    static String validateAfter(String after) {
        Duration _ = parseAfter(after);
        return after;
    }

    private static Duration parseAfter(String after) {
        try {
            return Quantities.duration(after);
        } catch (IllegalArgumentException | ArithmeticException invalid) {
            throw new LynseException(
                    LynseError.invalid(EXPIRE_AFTER, "expire_after: " + invalid.getMessage()),
                    invalid);
        }
    }

    /** Matches the rows that have expired at the given time. */
    public Condition expiredAt(Instant now) {
        Instant cutoff =
                after.toSeconds() < now.getEpochSecond() ? now.minus(after) : Instant.EPOCH;
        Instant inEveryZone = cutoff.minus(ZONE_LAG_MAX);
        String numbers = numberBefore(Math.min(cutoff.toEpochMilli(), SECONDS_LIMIT * 1000));
        // The first clause uses indexes, so the other clauses see only candidates.
        return new Condition(
                "(%s OR %s) AND %s AND (%s OR %s OR %s OR (%s AND any_substring('%s', ':')))"
                        .formatted(
                                numbers,
                                timeBefore(cutoff),
                                isNotArray(),
                                numbers,
                                timeBefore(inEveryZone.minus(Duration.ofDays(1))),
                                hasOffset(),
                                timeBefore(inEveryZone),
                                path()));
    }

    /** Matches the rows whose field is missing or null. */
    public Condition missing() {
        return new Condition(path() + " IS NULL");
    }

    /** Matches the rows whose field has a value that never expires. */
    public Condition invalid() {
        return new Condition(
                "%s IS NOT NULL AND NOT ((%s OR %s) AND %s)"
                        .formatted(
                                path(),
                                numberBefore(SECONDS_LIMIT * 1000),
                                isTime(),
                                isNotArray()));
    }

    /** Matches the rows that expire late, because their time zone is unknown. */
    public Condition withoutOffset() {
        return new Condition(
                "%s AND %s AND NOT (%s)".formatted(isTime(), isNotArray(), hasOffset()));
    }

    private String numberBefore(long millis) {
        return "any_range('%s', '>=', %s, '<', %s) OR any_range('%s', '>=', %s, '<', %s)"
                .formatted(
                        path(),
                        SECONDS_MIN,
                        BigDecimal.valueOf(millis, 3).toPlainString(),
                        path(),
                        SECONDS_MIN * 1000,
                        millis);
    }

    private String timeBefore(Instant limit) {
        return "any_datetime('%s', '>=', '%s', '<', '%s')".formatted(path(), TIME_MIN, limit);
    }

    private String isTime() {
        return "any_datetime('%s', '>=', '%s')".formatted(path(), TIME_MIN);
    }

    private String isNotArray() {
        return "is_empty('%s[]')".formatted(path());
    }

    /** In a valid time, only an offset, Z or UTC has one of these characters after a colon. */
    private String hasOffset() {
        return path() + " REGEXP ':.*[-+ZzUu]'";
    }

    private String path() {
        return '"' + field.replace(".", "\".\"") + '"';
    }
}
