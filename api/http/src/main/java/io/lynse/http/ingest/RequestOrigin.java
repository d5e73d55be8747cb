package io.lynse.http.ingest;

import io.lynse.http.error.LogErrors;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.InvalidIndexException;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/** Reads the {@link EventOrigin} of a whole request. An invalid index name gets status 400. */
public final class RequestOrigin {
    private RequestOrigin() {}

    /**
     * Reads the {@code X-Index}, {@code X-Host}, {@code X-Source} and {@code X-Source-Type}
     * headers.
     */
    public static EventOrigin fromHeaders(HttpServletRequest request, String defaultStream) {
        return override(
                new EventOrigin(defaultStream, null, null, null),
                header(request, "X-Index"),
                header(request, "X-Host"),
                header(request, "X-Source"),
                header(request, "X-Source-Type"));
    }

    /** Like {@link EventOrigin#with}, for values that apply to the whole request. */
    public static EventOrigin override(
            EventOrigin origin,
            @Nullable String index,
            @Nullable String host,
            @Nullable String source,
            @Nullable String sourceType) {
        try {
            return origin.with(index, host, source, sourceType);
        } catch (InvalidIndexException invalid) {
            throw LogErrors.validation(invalid.reason());
        }
    }

    /** Tomcat decodes headers as ISO-8859-1, but most clients send UTF-8. */
    private static @Nullable String header(HttpServletRequest request, String name) {
        String value = request.getHeader(name);
        if (value == null) return null;
        var utf8 = new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return utf8.indexOf('\uFFFD') < 0 ? utf8 : value;
    }
}
