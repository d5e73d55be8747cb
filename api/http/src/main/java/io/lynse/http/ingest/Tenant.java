package io.lynse.http.ingest;

import io.lynse.error.LynseException;
import io.lynse.http.error.LogErrors;
import io.lynse.ingest.EventOrigin;
import io.lynse.model.Names;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

/** Maps Loki's tenant header to a stream, so that the events of two tenants are never mixed. */
public final class Tenant {
    public static final String HEADER = "X-Scope-OrgID";

    /** The name that Loki uses when multi-tenancy is off. */
    private static final String NO_TENANT = "fake";

    private Tenant() {}

    /** Returns the stream that the header names, or null. The name is not validated. */
    public static @Nullable String stream(HttpServletRequest request) {
        String tenant = request.getHeader(HEADER);
        return tenant == null || tenant.isEmpty() || tenant.equals(NO_TENANT) ? null : tenant;
    }

    /** Like {@link RequestOrigin#fromHeaders}, with the tenant as the stream. */
    public static EventOrigin origin(HttpServletRequest request) {
        String tenant = stream(request);
        if (tenant == null) return RequestOrigin.fromHeaders(request, EventOrigin.MAIN_STREAM);
        try {
            var _ = Names.stream(tenant);
        } catch (LynseException invalid) {
            throw LogErrors.validation(
                    HEADER + " selects the stream, so it must be one valid index name: " + tenant);
        }
        EventOrigin origin = RequestOrigin.fromHeaders(request, tenant);
        if (!origin.stream().equals(tenant)) {
            throw LogErrors.validation(
                    HEADER + " and X-Index name different streams. Send only one.");
        }
        return origin;
    }
}
