package io.lynse.query.syntax;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryHint;

import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects what the parsers of one pipeline find besides its stages. Not thread-safe. */
public final class QueryNotes {
    /** The version of a query that derives {@code detected_level}. */
    public static final int LEVEL_VERSION = 5;

    private static final int DOUBTS_MAX = 5;
    private static final int BRACKETS_MAX = 3;
    private static final Pattern ISO_DATE = Pattern.compile("\\d{4}-\\d\\d");
    private static final Pattern LOCAL_TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[T ]([\\d:.]+))?");
    private static final Pattern EPOCH_MILLIS = Pattern.compile("\\d{13}");

    /**
     * An inclusive start or an exclusive end of the time range.
     *
     * @param position in the text, in code points from 1
     */
    public record TimeBound(boolean isStart, TimeExpression time, int position) {}

    /**
     * A hint about the text.
     *
     * @param evenWithRows whether a result with rows can also be a sign of the misunderstanding
     */
    public record Doubt(QueryHint hint, boolean evenWithRows) {}

    /** What all pipelines of a query have in common. */
    private static final class Shared {
        final List<Doubt> doubts = new ArrayList<>();
        int version = 1;
        boolean usesNow;
    }

    private final QueryEnvironment environment;
    private final @Nullable Subqueries subqueries;
    private final Shared shared;
    private final List<TimeBound> timeBounds = new ArrayList<>();
    private final List<Subquery> inputs = new ArrayList<>();
    private final Set<String> createdFields = new HashSet<>();
    private boolean onlyFiltered = true;
    private int brackets;

    public QueryNotes(QueryEnvironment environment, Subqueries subqueries) {
        this(environment, subqueries, new Shared());
    }

    private QueryNotes(
            QueryEnvironment environment, @Nullable Subqueries subqueries, Shared shared) {
        this.environment = environment;
        this.subqueries = subqueries;
        this.shared = shared;
    }

    /** Returns the notes for another pipeline of this query. */
    public QueryNotes forPipeline(Subqueries parser) {
        requireThirdVersion();
        return new QueryNotes(environment, parser, shared);
    }

    /** Returns the notes for a search that is a value, and so has no range and no subsearches. */
    QueryNotes forValue() {
        requireThirdVersion();
        var notes = new QueryNotes(environment, null, new Shared());
        notes.onlyFiltered = false;
        return notes;
    }

    /** Records syntax that release 0.2.0 rejects or reads differently. */
    public void requireSecondVersion() {
        shared.version = Math.max(shared.version, 2);
    }

    /** Records syntax that nodes before format version 9 reject or read differently. */
    public void requireThirdVersion() {
        shared.version = Math.max(shared.version, 3);
    }

    /** Records syntax that release 0.3.0 rejects or reads differently. */
    public void requireFourthVersion() {
        shared.version = Math.max(shared.version, 4);
    }

    /** Records that the query derives {@code detected_level}, which release 0.7.0 cannot. */
    public void requireFifthVersion() {
        shared.version = LEVEL_VERSION;
    }

    /**
     * Records a field that is read. Older nodes do not read a name with brackets as an array path.
     */
    void checkField(String name) {
        if (name.indexOf('{') > 0 || name.indexOf('[') > 0) requireThirdVersion();
    }

    /** Returns the start of the query. */
    public Instant now() {
        requireThirdVersion();
        shared.usesNow = true;
        return environment.now();
    }

    /** Returns the zone and the start of the query, for text that is parsed separately. */
    public QueryEnvironment environment() {
        return new QueryEnvironment(
                environment.zone(), now(), Map.of(), environment.derivesLevel());
    }

    /** Returns whether the request names a time zone. */
    boolean hasZone() {
        return environment.zone() != null;
    }

    /** Returns the time zone of the request. The default is UTC. */
    public ZoneId zone() {
        ZoneId zone = environment.zoneOrUtc();
        if (zone.normalized().equals(ZoneOffset.UTC)) return ZoneOffset.UTC;
        requireThirdVersion();
        return zone;
    }

    /** Starts commands in brackets that belong to this pipeline. */
    public void enterBrackets(Word position) {
        if (++brackets <= BRACKETS_MAX) return;
        throw position.tooLarge(
                "brackets are nested deeper than " + BRACKETS_MAX + " levels", "Remove a level.");
    }

    public void leaveBrackets() {
        brackets--;
    }

    public boolean isInBrackets() {
        return brackets > 0;
    }

    public Subqueries subqueries() {
        if (subqueries != null) return subqueries;
        throw new QueryException(
                QueryException.Code.INVALID_QUERY, "A subsearch cannot be used here.", null);
    }

    /** Records a subquery that must run first. Returns its rows, or none if it has not run. */
    public List<Map<String, Object>> resultOf(Subquery subquery) {
        requireThirdVersion();
        inputs.add(subquery);
        return environment.results().getOrDefault(subquery.position(), List.of());
    }

    void addTimeBound(boolean isStart, TimeExpression time, Token token) {
        timeBounds.add(new TimeBound(isStart, time, token.getStartIndex() + 1));
        requireSecondVersion();
    }

    /**
     * Records a valid token that the user may have meant differently.
     *
     * @param reading the rest of a sentence whose subject is the token
     */
    void doubt(Token token, boolean evenWithRows, String reading, String suggestion) {
        if (shared.doubts.size() == DOUBTS_MAX) return;
        String message =
                SyntaxErrors.quote(Tokens.text(token))
                        + SyntaxErrors.at(token)
                        + " "
                        + reading
                        + ".";
        var hint = new QueryHint(QueryHint.Code.AMBIGUOUS_SYNTAX, message, suggestion);
        shared.doubts.add(new Doubt(hint, evenWithRows));
    }

    /** Records a stage that precedes all text that is read later. */
    public void passed(Collection<String> writes, boolean onlyFilters) {
        createdFields.addAll(writes);
        onlyFiltered &= onlyFilters;
    }

    public boolean isCreated(String field) {
        return createdFields.contains(field);
    }

    /** Returns whether the rows are still unchanged events. */
    public boolean onlyFiltered() {
        return onlyFiltered;
    }

    /**
     * Returns a bound for the event's time as RFC 3339, if it is a date or a time without an
     * offset. Returns any other value unchanged.
     */
    String withOffset(String field, String value) {
        Matcher local = LOCAL_TIME.matcher(value);
        if (!field.equals(LogEvent.TIME) || isCreated(field) || !local.matches()) return value;
        try {
            LocalTime time =
                    local.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(local.group(2));
            Instant bound = LocalDate.parse(local.group(1)).atTime(time).atZone(zone()).toInstant();
            requireThirdVersion();
            return bound.toString();
        } catch (DateTimeException impossibleDate) {
            return value;
        }
    }

    /** Rejects a comparison of the event's time with a spelling that only a time range accepts. */
    void checkTimeComparison(String field, String value, Token token) {
        if (isCreated(field) && LOCAL_TIME.matcher(value).matches()) {
            doubt(
                    token,
                    false,
                    "is text, which no time equals, precedes or follows",
                    "If the field holds a time, write \"2025-01-15T00:00:00Z\", or use strptime.");
        }
        if (!field.equals(LogEvent.TIME) || isCreated(field)) return;
        if (EPOCH_MILLIS.matcher(value).matches()) {
            doubt(
                    token,
                    true,
                    "was read as epoch seconds",
                    "If it is milliseconds, divide it by 1000.");
        }
        if (DecimalText.parse(value) != null) return;
        boolean isTime = TimeExpression.parse(value) != null;
        // RFC 3339 is both, and text such as "soon" is neither.
        if (isTime == ISO_DATE.matcher(value).lookingAt()) return;
        throw SyntaxErrors.invalid(
                token,
                "_time cannot be compared with " + SyntaxErrors.quote(value),
                "Write the time as \"2025-01-15T08:00:00Z\" or as epoch seconds. For a relative"
                        + " time, write earliest=-1h or latest=-5m in the search.");
    }

    public List<TimeBound> timeBounds() {
        return List.copyOf(timeBounds);
    }

    /** Returns the subqueries on whose results the stages depend. */
    public List<Subquery> inputs() {
        return List.copyOf(inputs);
    }

    public List<Doubt> doubts() {
        return List.copyOf(shared.doubts);
    }

    public int version() {
        return shared.version;
    }

    public boolean usesNow() {
        return shared.usesNow;
    }
}
