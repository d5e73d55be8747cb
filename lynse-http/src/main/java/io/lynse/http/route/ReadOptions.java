package io.lynse.http.route;

import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.QueryParameters;
import io.lynse.model.ReadContext;
import io.lynse.model.ReadContext.Consistency;
import io.lynse.model.ReadContext.From;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the read options {@code consistency} and {@code read_from} from the query string or the
 * JSON body, and marks unconfirmed responses with a header.
 */
final class ReadOptions {

    static final String CONSISTENCY = "consistency";
    static final String READ_FROM = "read_from";

    /**
     * The header that says why a response may lack acknowledged writes. It is absent from confirmed
     * responses.
     */
    static final String UNCONFIRMED = "X-Lynse-Unconfirmed";

    private ReadOptions() {}

    static ReadContext of(HttpServletRequest request, @Nullable JsonObject body) {
        var parameters = new QueryParameters(request.getQueryString());
        return body == null
                ? of(parameters, null, null)
                : of(parameters, body.textOrNull(CONSISTENCY), body.textOrNull(READ_FROM));
    }

    /**
     * Combines the options from the query string and the body.
     *
     * @param consistency the body's {@code consistency} field, or null
     * @param from the body's {@code read_from} field, or null
     * @throws io.lynse.error.LynseException InvalidArgument if an option is invalid or has
     *     conflicting values
     */
    static ReadContext of(
            QueryParameters parameters, @Nullable String consistency, @Nullable String from) {
        return new ReadContext(
                parseOption(
                        CONSISTENCY,
                        Consistency.values(),
                        parameters.textOrNull(CONSISTENCY),
                        consistency),
                parseOption(READ_FROM, From.values(), parameters.textOrNull(READ_FROM), from));
    }

    /** Sets the header if the read is unconfirmed. Must be called before the response starts. */
    static void setUnconfirmedHeader(ReadContext readContext, HttpServletResponse response) {
        readContext.unconfirmed().ifPresent(reason -> response.setHeader(UNCONFIRMED, reason));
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
