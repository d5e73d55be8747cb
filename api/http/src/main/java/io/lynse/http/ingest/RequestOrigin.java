package io.lynse.http.ingest;

import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.auth.Tenant;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrors;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.InvalidIndexException;
import io.lynse.query.api.NamePatterns;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Reads the {@link EventOrigin} of a whole request, and chooses its default stream. An invalid
 * index name gets status 400.
 */
public final class RequestOrigin {
    private RequestOrigin() {}

    /** Like {@link #of(HttpServletRequest, String)}, for a protocol whose default is main. */
    public static EventOrigin of(HttpServletRequest request) {
        return of(request, EventOrigin.MAIN_STREAM);
    }

    /**
     * Reads the {@code X-Index}, {@code X-Host}, {@code X-Source} and {@code X-Source-Type}
     * headers. If the caller cannot write to the protocol's default stream, the default is the
     * tenant, or else the only stream that the caller's scope names.
     */
    public static EventOrigin of(HttpServletRequest request, String protocolDefault) {
        return fromHeaders(request, defaultStream(request, protocolDefault));
    }

    /**
     * Like {@link #of(HttpServletRequest)}, for Loki's routes, on which a tenant always applies.
     */
    public static EventOrigin ofTenant(HttpServletRequest request) {
        List<String> tenants = Tenant.streams(request);
        if (tenants.isEmpty()) return of(request);
        if (tenants.size() > 1)
            throw LogErrors.validation(Tenant.HEADER + " must name only one tenant in a push.");
        EventOrigin origin = fromHeaders(request, tenants.getFirst());
        if (!origin.stream().equals(tenants.getFirst())) {
            throw LogErrors.validation(
                    Tenant.HEADER + " and X-Index name different streams. Send only one.");
        }
        return origin;
    }

    /**
     * A header that does not name exactly one tenant leaves the protocol's default, which the scope
     * then refuses. The request itself remains valid, because its events can name their streams.
     */
    private static String defaultStream(HttpServletRequest request, String protocolDefault) {
        NamePatterns reachable = Caller.scope().names(KeyScope.Kind.STREAM);
        if (reachable.matches(protocolDefault)) return protocolDefault;
        List<String> tenants;
        try {
            tenants = Tenant.streams(request);
        } catch (HttpRejection invalid) {
            return protocolDefault;
        }
        if (tenants.isEmpty()) return reachable.defaultName(protocolDefault);
        return tenants.size() == 1 ? tenants.getFirst() : protocolDefault;
    }

    private static EventOrigin fromHeaders(HttpServletRequest request, String defaultStream) {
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
