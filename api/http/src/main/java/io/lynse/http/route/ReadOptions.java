package io.lynse.http.route;

import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.QueryParameters;
import io.lynse.model.ReadContext;
import io.lynse.model.ReadContext.Consistency;
import io.lynse.model.ReadContext.From;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the read options {@code consistency}, {@code read_from} and {@code allow_partial} from the
 * query string or the JSON body, and marks unconfirmed and partial responses with a header.
 */
public final class ReadOptions {

    static final String CONSISTENCY = "consistency";
    static final String READ_FROM = "read_from";
    static final String ALLOW_PARTIAL = "allow_partial";

    /**
     * The header that says why a response may lack acknowledged writes. It is absent from confirmed
     * responses.
     */
    static final String UNCONFIRMED = "X-Lynse-Unconfirmed";

    /** The header that names the shard groups that a partial result lacks. */
    static final String PARTIAL = "X-Lynse-Partial";

    private ReadOptions() {}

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
                parseOption(
                        CONSISTENCY,
                        Consistency.values(),
                        parameters.textOrNull(CONSISTENCY),
                        consistency),
                parseOption(READ_FROM, From.values(), parameters.textOrNull(READ_FROM), from),
                allowPartial);
    }

    /** Marks an unconfirmed or partial result. Must be called before the response starts. */
    public static void setHeaders(ReadContext readContext, HttpServletResponse response) {
        readContext.unconfirmed().ifPresent(reason -> response.setHeader(UNCONFIRMED, reason));
        if (readContext.allowsPartial() && !readContext.coverage().missing().isEmpty()) {
            response.setHeader(
                    PARTIAL, String.join(", ", readContext.coverage().missing().keySet()));
        }
    }

    /** Returns the {@code coverage} object of a search that allows a partial result. */
    static Map<String, Object> coverage(ReadContext readContext) {
        ReadContext.Coverage coverage = readContext.coverage();
        var missing = new ArrayList<Object>();
        coverage.missing()
                .forEach(
                        (group, reason) ->
                                missing.add(
                                        new TreeMap<>(Map.of("group", group, "reason", reason))));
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

    /** Parses one option. The first enum constant is the default. */
    private static <E extends Enum<E>> E parseOption(
            String field, E[] values, @Nullable String inQuery, @Nullable String inBody) {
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
        if (given == null) return values[0];
        for (E value : values) {
            if (optionValue(value).equals(given)) return value;
        }
        String allowed =
                Stream.of(values).map(ReadOptions::optionValue).collect(Collectors.joining(" or "));
        throw RouteContext.invalid(
                field,
                "Invalid argument: " + field + " must be " + allowed + ", not '" + given + "'");
    }

    private static String optionValue(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
