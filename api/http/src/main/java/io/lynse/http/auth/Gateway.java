package io.lynse.http.auth;

import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RouteMatch;

import jakarta.servlet.http.HttpServletRequest;

import java.util.Collections;
import java.util.List;

/**
 * The limits that a gateway sets in headers, after it has authenticated a user itself. They apply
 * before any route, so a gateway can forward every path.
 */
final class Gateway {
    static final String LABEL_POLICY = "X-Prom-Label-Policy";

    private Gateway() {}

    /**
     * Limits the grant of a gateway's key to the streams of the request's tenants.
     *
     * @param headers the values of {@link Tenant#HEADER}
     * @throws HttpRejection unless exactly one header names valid tenants
     */
    static KeyGrant confine(KeyGrant grant, List<String> headers) {
        // A gateway that appends its header would otherwise let the client's own header win.
        List<String> tenants = headers.size() == 1 ? Tenant.parse(headers.getFirst()) : List.of();
        if (tenants.isEmpty())
            throw new HttpRejection(
                    403,
                    ErrorCodes.FORBIDDEN,
                    "The API key '%s' is a gateway's, so the request needs exactly one %s header that names a tenant."
                            .formatted(grant.name(), Tenant.HEADER));
        return grant.limitedToStreams(tenants).withSubject(new Subject(String.join("|", tenants)));
    }

    /**
     * Refuses a label policy on each route that can read or delete events. A policy does not apply
     * to ingest.
     *
     * @throws HttpRejection with status 400
     */
    static void refuseLabelPolicy(RouteMatch route, HttpServletRequest request) {
        if (route.access() != Access.READ && route.access() != Access.ADMIN) return;
        if (request.getHeader(LABEL_POLICY) == null
                || Collections.list(request.getHeaders(LABEL_POLICY)).stream()
                        .allMatch(String::isBlank)) return;
        throw new HttpRejection(
                400,
                ErrorCodes.INVALID_ARGUMENT,
                LABEL_POLICY
                        + " is not supported, and ignoring it would show more than the policy"
                        + " allows. Separate the data by tenant instead of by label.");
    }
}
