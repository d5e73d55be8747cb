package io.lynse.http.auth;

import io.lynse.http.error.LogErrors;
import io.lynse.model.collection.Names;
import io.lynse.query.api.NamePatterns;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/**
 * Maps Loki's tenant header to streams. A tenant id is the name of its stream. Other ids are
 * refused, because any mapping to a valid name would be the name of another tenant too.
 */
public final class Tenant {
    public static final String HEADER = "X-Scope-OrgID";

    /** The name that Loki uses when multi-tenancy is off. */
    private static final String NO_TENANT = "fake";

    private Tenant() {}

    /**
     * Returns the distinct streams that the header names, or an empty list without a tenant. An
     * invalid header gets status 400.
     */
    public static List<String> streams(HttpServletRequest request) {
        return parse(request.getHeader(HEADER));
    }

    /** Like {@link #streams}, for the value of the header. */
    static List<String> parse(@Nullable String header) {
        if (header == null || header.isEmpty()) return List.of();
        List<String> tenants = Stream.of(header.split("\\|", -1)).distinct().toList();
        if (tenants.equals(List.of(NO_TENANT))) return List.of();
        if (tenants.size() > NamePatterns.PATTERNS_MAX)
            throw LogErrors.validation(
                    HEADER + " may name at most " + NamePatterns.PATTERNS_MAX + " tenants.");
        tenants.forEach(Tenant::validate);
        return tenants;
    }

    private static void validate(String tenant) {
        if (tenant.equals(NO_TENANT))
            throw LogErrors.validation(
                    HEADER
                            + " cannot combine fake, which means no tenant, with tenants. Name the"
                            + " stream instead, such as main.");
        if (!Names.isStream(tenant))
            throw LogErrors.validation(
                    ("%s has the invalid tenant \"%.150s\". A tenant is a stream name: 1 to 128"
                                    + " ASCII letters, digits, '.', '_' or '-', without '..'.")
                            .formatted(HEADER, tenant));
    }
}
