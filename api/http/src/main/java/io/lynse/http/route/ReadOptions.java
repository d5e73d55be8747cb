package io.lynse.http.route;

import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.running.PlanHeader;
import io.lynse.http.running.RunningQuery;
import io.lynse.model.request.ReadContext;
import io.lynse.model.request.ReadContext.Consistency;
import io.lynse.model.request.ReadContext.From;
import io.lynse.model.request.SearchProfile;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Parses the read options {@code consistency}, {@code read_from} and {@code allow_partial} from the
 * query string or the JSON body, and marks unconfirmed and partial responses with a header.
 */
public final class ReadOptions {

    static final String CONSISTENCY = "consistency";
    public static final String READ_FROM = "read_from";
    static final String ALLOW_PARTIAL = "allow_partial";

    /**
     * The header that says why a response may lack acknowledged writes. It is absent from confirmed
     * responses.
     */
    static final String UNCONFIRMED = "X-Lynse-Unconfirmed";

    /** The header that names the shard groups that a partial result lacks. */
    static final String PARTIAL = "X-Lynse-Partial";

    /** Replaces {@code read_from} for clients that can only add headers, such as those of gRPC. */
    private static final String READ_FROM_HEADER = "X-Lynse-Read-From";

    private static final List<From> FROM_VALUES = List.of(From.PRIMARY, From.ANY);

    private ReadOptions() {}

    /**
     * Parses {@code read_from} for the Qdrant, Loki and log APIs, which also accept it as a header.
     *
     * @param inBody its value in the body, or null
     * @throws io.lynse.error.LynseException InvalidArgument if a value is invalid, or two differ
     */
    public static From from(HttpServletRequest request, @Nullable String inBody) {
        String query = request.getQueryString();
        String inQuery =
                query == null || !query.contains(READ_FROM)
                        ? null
                        : new QueryParameters(query).textOrNull(READ_FROM);
        From parameter = parseOption(READ_FROM, FROM_VALUES, inQuery, inBody);
        From header =
                parseOption(
                        READ_FROM_HEADER, FROM_VALUES, request.getHeader(READ_FROM_HEADER), null);
        if (parameter == null) return Objects.requireNonNullElse(header, From.UNSPECIFIED);
        if (header == null || header == parameter) return parameter;
        throw RouteContext.invalid(
                READ_FROM,
                "Invalid argument: read_from differs from the header " + READ_FROM_HEADER);
    }

    /**
     * Parses the options of a controller's request.
     *
     * @param isSearch whether the route accepts {@code allow_partial}
     */
    static ReadContext of(HttpServletRequest request, @Nullable JsonObject body, boolean isSearch) {
        var parameters = new QueryParameters(request.getQueryString());
        String consistency = body == null ? null : body.textOrNull(CONSISTENCY);
        String from = body == null ? null : body.textOrNull(READ_FROM);
        return isSearch
                ? ofSearch(
                        parameters,
                        consistency,
                        from,
                        body != null && body.flag(ALLOW_PARTIAL, false))
                : of(parameters, consistency, from, false);
    }

    /**
     * Combines the options of a search from the query string and the body.
     *
     * @param consistency the body's {@code consistency} field, or null
     * @param from the body's {@code read_from} field, or null
     * @param allowPartial whether the body allows a partial result
     * @throws io.lynse.error.LynseException InvalidArgument if an option is invalid or has
     *     conflicting values
     */
    static ReadContext ofSearch(
            QueryParameters parameters,
            @Nullable String consistency,
            @Nullable String from,
            boolean allowPartial) {
        return of(
                parameters,
                consistency,
                from,
                parameters.flag(ALLOW_PARTIAL, false) || allowPartial);
    }

    private static ReadContext of(
            QueryParameters parameters,
            @Nullable String consistency,
            @Nullable String from,
            boolean allowPartial) {
        return new ReadContext(
                Objects.requireNonNullElse(
                        parseOption(
                                CONSISTENCY,
                                List.of(Consistency.values()),
                                parameters.textOrNull(CONSISTENCY),
                                consistency),
                        Consistency.DEFAULT),
                Objects.requireNonNullElse(
                        parseOption(READ_FROM, FROM_VALUES, parameters.textOrNull(READ_FROM), from),
                        From.UNSPECIFIED),
                allowPartial);
    }

    /**
     * Marks an unconfirmed or partial result, and adds a requested plan. Must be called before the
     * response starts.
     */
    public static void setHeaders(ReadContext readContext, HttpServletResponse response) {
        if (RunningQuery.currentControl().profile() instanceof SearchProfile profile)
            PlanHeader.set(profile, response);
        markIfUnconfirmed(readContext, response);
        if (readContext.allowsPartial() && !readContext.coverage().missing().isEmpty()) {
            response.setHeader(
                    PARTIAL, String.join(", ", readContext.coverage().missing().keySet()));
        }
    }

    /** An error needs the mark too, because "does not exist" can be as stale as a result. */
    public static void markIfUnconfirmed(ReadContext readContext, HttpServletResponse response) {
        readContext.unconfirmed().ifPresent(reason -> response.setHeader(UNCONFIRMED, reason));
    }

    /** Returns the {@code coverage} object of a search that allows a partial result. */
    static Map<String, Object> coverage(ReadContext readContext) {
        ReadContext.Coverage coverage = readContext.coverage();
        var missing = new ArrayList<Object>();
        coverage.missing()
                .forEach((group, reason) ->
                        missing.add(new TreeMap<>(Map.of("group", group, "reason", reason))));
        return new TreeMap<>(
                Map.of(
                        "partial",
                        !missing.isEmpty(),
                        "groups",
                        coverage.groups(),
                        "responded",
                        coverage.groups() - missing.size(),
                        "missing",
                        missing));
    }

    /** Parses one option, or returns null if it is absent. */
    private static <E extends Enum<E>> @Nullable E parseOption(
            String field, List<E> values, @Nullable String inQuery, @Nullable String inBody) {
        if (inQuery != null && inBody != null && !inQuery.equals(inBody)) {
            throw RouteContext.invalid(
                    field,
                    "Invalid argument: "
                            + field
                            + " is '"
                            + inQuery
                            + "' in the query and '"
                            + inBody
                            + "' in the body");
        }
        String given = inQuery != null ? inQuery : inBody;
        if (given == null) return null;
        for (E value : values) {
            if (optionValue(value).equals(given)) return value;
        }
        String allowed =
                values.stream().map(ReadOptions::optionValue).collect(Collectors.joining(" or "));
        throw RouteContext.invalid(
                field,
                "Invalid argument: " + field + " must be " + allowed + ", not '" + given + "'");
    }

    private static String optionValue(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
