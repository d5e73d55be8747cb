package io.lynse.http.ingest;

import io.lynse.events.extract.ZoneNames;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrors;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;

/**
 * Reads the options that change how a body is parsed. Each option is a header and a query
 * parameter, because some shippers can set only one of them. The parameter wins.
 */
final class IngestOptions {
    static final String TIMEZONE_HEADER = "X-Timezone";
    static final String MULTILINE_HEADER = "X-Multiline";

    private IngestOptions() {}

    /**
     * Returns the zone of times that have none.
     *
     * @throws HttpRejection if the zone is unknown
     */
    static ZoneId zone(HttpServletRequest http) {
        String name = value(http, TIMEZONE_HEADER, "timezone");
        try {
            return name == null ? ZoneOffset.UTC : ZoneNames.parse(name);
        } catch (IllegalArgumentException unknown) {
            throw LogErrors.validation("timezone: " + unknown.getMessage());
        }
    }

    /**
     * Returns whether continuation lines are joined to their first line.
     *
     * @throws HttpRejection if the value is neither true nor false
     */
    static boolean multiline(HttpServletRequest http) {
        String value = value(http, MULTILINE_HEADER, "multiline");
        if (value == null) {
            // The parameter needs no value.
            return new QueryParameters(http.getQueryString()).textOrNull("multiline") != null;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw LogErrors.validation("multiline must be true or false.");
        };
    }

    private static @Nullable String value(
            HttpServletRequest http, String header, String parameter) {
        String value = new QueryParameters(http.getQueryString()).textOrNull(parameter);
        if (value == null || value.isEmpty()) value = http.getHeader(header);
        return value == null || value.isEmpty() ? null : value;
    }
}
