package io.lynse.model.collection;

import static io.lynse.model.collection.CollectionProperties.EXPIRE_AFTER;
import static io.lynse.model.collection.CollectionProperties.EXPIRE_FIELD;
import static io.lynse.model.filter.FilterTerm.all;
import static io.lynse.model.filter.FilterTerm.any;
import static io.lynse.model.filter.FilterTerm.call;
import static io.lynse.model.filter.FilterTerm.not;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.change.KeyPath;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;
import io.lynse.model.filter.TypedOperator;
import io.lynse.text.Quantities;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
        FilterTerm numbers = numberBefore(Math.min(cutoff.toEpochMilli(), SECONDS_LIMIT * 1000));
        FilterTerm hasClock = call(TypedOperator.ANY_SUBSTRING, path(), Operand.of(":"));
        // The first clause uses indexes, so the other clauses see only candidates.
        return all(
                        any(numbers, timeBefore(cutoff)),
                        isNotArray(),
                        any(
                                numbers,
                                timeBefore(inEveryZone.minus(Duration.ofDays(1))),
                                hasOffset(),
                                all(timeBefore(inEveryZone), hasClock)))
                .toCondition();
    }

    /** Matches the rows whose field is missing or null. */
    public Condition missing() {
        return isMissing().toCondition();
    }

    /** Matches the rows whose field has a value that never expires. */
    public Condition invalid() {
        FilterTerm isValid = all(any(numberBefore(SECONDS_LIMIT * 1000), isTime()), isNotArray());
        return all(not(isMissing()), not(isValid)).toCondition();
    }

    /** Matches the rows that expire late, because their time zone is unknown. */
    public Condition withoutOffset() {
        return all(isTime(), isNotArray(), not(hasOffset())).toCondition();
    }

    private FilterTerm numberBefore(long millis) {
        return any(
                inRange(
                        TypedOperator.ANY_RANGE,
                        Operand.of(SECONDS_MIN),
                        Operand.of(BigDecimal.valueOf(millis, 3))),
                inRange(
                        TypedOperator.ANY_RANGE,
                        Operand.of(SECONDS_MIN * 1000),
                        Operand.of(millis)));
    }

    private FilterTerm timeBefore(Instant limit) {
        return inRange(
                TypedOperator.ANY_DATETIME, Operand.of(TIME_MIN), Operand.of(limit.toString()));
    }

    private FilterTerm inRange(TypedOperator operator, Operand min, Operand limit) {
        return call(operator, path(), Operand.of(">="), min, Operand.of("<"), limit);
    }

    private FilterTerm isTime() {
        return call(TypedOperator.ANY_DATETIME, path(), Operand.of(">="), Operand.of(TIME_MIN));
    }

    private FilterTerm isMissing() {
        return FilterTerm.isNull(Operand.field(keys()));
    }

    private FilterTerm isNotArray() {
        var elements = new ArrayList<>(segments());
        elements.add(new KeyPath.Every());
        return call(TypedOperator.IS_EMPTY, Operand.path(elements));
    }

    /** In a valid time, only an offset, Z or UTC has one of these characters after a colon. */
    private FilterTerm hasOffset() {
        return FilterTerm.compare(
                Operand.field(keys()), FilterTerm.Comparison.REGEXP, Operand.of(":.*[-+ZzUu]"));
    }

    private Operand path() {
        return Operand.path(segments());
    }

    private List<KeyPath.Segment> segments() {
        return keys().stream().<KeyPath.Segment>map(KeyPath.Key::new).toList();
    }

    private List<String> keys() {
        return List.of(field.split("\\.", -1));
    }
}
