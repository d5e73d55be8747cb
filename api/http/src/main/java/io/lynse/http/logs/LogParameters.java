package io.lynse.http.logs;

import io.lynse.events.extract.ZoneNames;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.codec.StrictRequest;
import io.lynse.http.error.LogErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.route.ReadOptions;
import io.lynse.http.running.QueryDetails;
import io.lynse.http.running.RunningQuery;
import io.lynse.query.api.LogQuery;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The parameters of one request: the members of a POST body, or else the query string. Null and an
 * empty string count as absent. The getters reject an invalid value with VALIDATION_ERROR.
 */
public final class LogParameters {

    private static final int QUOTED_CODE_POINTS_MAX = 100;

    private static final List<String> CONDITIONS =
            List.of("from", "earliest", "to", "latest", "timezone", "dry_run");

    private static final StrictRequest WRITING_QUERY =
            new StrictRequest(
                    Stream.concat(
                                    Stream.of("q", "query", "limit", "offset", "allow_partial"),
                                    CONDITIONS.stream())
                            .toList(),
                    CONDITIONS,
                    List.of());

    /** If a request has both names, only the first applies. */
    private static final Map<String, String> SYNONYMS =
            Map.of("q", "query", "from", "earliest", "to", "latest");

    private final Function<String, @Nullable Object> values;
    private @Nullable JsonObject body;
    private final Instant now;

    /**
     * Creates parameters.
     *
     * @param now the origin of relative times, which is the same for both bounds
     */
    LogParameters(Function<String, @Nullable Object> values, Instant now) {
        this.values = values;
        this.now = now;
    }

    /** Reads the parameters. A body is parsed as JSON regardless of its content type. */
    static LogParameters of(HttpServletRequest request) throws IOException {
        if (!request.getMethod().equals("POST")) return ofQueryString(request);
        JsonObject body =
                JsonObject.read(
                        request.getInputStream(),
                        request.getContentLengthLong(),
                        BodyFilter.memory(request));
        var parameters = new LogParameters(body::raw, Instant.now());
        parameters.body = body;
        if (parameters.has(ReadOptions.READ_FROM))
            RunningQuery.readFrom(
                    ReadOptions.from(request, parameters.text(ReadOptions.READ_FROM, "")));
        return parameters;
    }

    /**
     * Rejects a POST of which a part would be ignored. Call this method before a query deletes or
     * overwrites data.
     */
    void requireStrict(HttpServletRequest request) {
        if (request.getQueryString() != null) {
            throw LogErrors.validation(
                    "This query takes no parameters in the URL. Send them in the body.");
        }
        String violation = Objects.requireNonNull(body).violation(WRITING_QUERY);
        if (violation != null) throw LogErrors.validation(violation);
        SYNONYMS.forEach((name, synonym) -> {
            if (has(name) && has(synonym))
                throw LogErrors.validation(name + " cannot be combined with " + synonym);
        });
    }

    /** Reads the parameters from the query string. */
    public static LogParameters ofQueryString(HttpServletRequest request) {
        return new LogParameters(
                new QueryParameters(request.getQueryString())::textOrNull, Instant.now());
    }

    /** Returns the query with its time range. */
    LogQuery query() {
        return new LogQuery(
                requiredQueryText(),
                has("from") || has("earliest") ? fromNanos("") : Long.MIN_VALUE,
                has("to") || has("latest") ? toNanos("") : Long.MAX_VALUE,
                flag("allow_partial"),
                now,
                true,
                zone());
    }

    /** Returns the text of the query, or an empty string. The query registry shows the text. */
    String queryText() {
        String text = text("q", text("query", ""));
        RunningQuery.describe(QueryDetails.ofLogQuery(text));
        return text;
    }

    String requiredQueryText() {
        String text = queryText();
        if (text.isBlank()) throw LogErrors.validation("q is required: it holds the query text");
        return text;
    }

    long fromNanos(String defaultText) {
        return timeNanos(has("from") ? "from" : "earliest", defaultText);
    }

    long toNanos(String defaultText) {
        return timeNanos(has("to") ? "to" : "latest", defaultText);
    }

    private long timeNanos(String name, String defaultText) {
        return TimeBound.parse(
                name,
                text(name, defaultText),
                now,
                Objects.requireNonNullElse(zone(), ZoneOffset.UTC));
    }

    /** Returns null if the request names no time zone. */
    @Nullable ZoneId zone() {
        if (!has("timezone")) return null;
        try {
            return ZoneNames.parse(text("timezone", ""));
        } catch (IllegalArgumentException unknown) {
            throw LogErrors.validation("timezone: " + unknown.getMessage());
        }
    }

    boolean has(String name) {
        return value(name) != null;
    }

    public String text(String name, String defaultValue) {
        return switch (value(name)) {
            case null -> defaultValue;
            case String text -> text;
            default -> throw LogErrors.validation(name + " must be a string");
        };
    }

    /** Returns an integer of at least {@code min}. A value above {@code cap} becomes the cap. */
    public long integer(String name, long defaultValue, long min, long cap) {
        Object value = value(name);
        if (value == null) return defaultValue;
        String text = value.toString();
        if (text.matches("[0-9]{1,100}")) {
            long number = new BigInteger(text).min(BigInteger.valueOf(cap)).longValue();
            if (number >= min) return number;
        }
        throw LogErrors.validation(
                name + " must be an integer of at least " + min + ": " + abridged(text));
    }

    public boolean flag(String name) {
        Object value = value(name);
        if (value == null) return false;
        return switch (value.toString()) {
            case "true" -> true;
            case "false" -> false;
            default -> throw LogErrors.validation(name + " must be true or false");
        };
    }

    private @Nullable Object value(String name) {
        Object value = values.apply(name);
        return "".equals(value) ? null : value;
    }

    /** Shortens a value for an error message. */
    static String abridged(String text) {
        return text.codePointCount(0, text.length()) <= QUOTED_CODE_POINTS_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, QUOTED_CODE_POINTS_MAX)) + "...";
    }
}
