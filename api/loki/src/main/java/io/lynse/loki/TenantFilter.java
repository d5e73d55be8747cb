package io.lynse.loki;

import io.lynse.http.auth.Caller;
import io.lynse.http.auth.Tenant;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

import java.io.IOException;
import java.util.List;

/**
 * Limits every query route to the streams of the request's tenants. The filter narrows the caller's
 * scope, so the mechanism that limits a key also limits a tenant, and no route has to apply it.
 */
final class TenantFilter implements Filter {
    private static final String PUSH = LokiRoutes.PREFIX + "push";
    private static final String TENANTS = TenantFilter.class.getName();

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var http = (HttpServletRequest) request;
        List<String> streams;
        try {
            streams = http.getServletPath().equals(PUSH) ? List.of() : Tenant.streams(http);
        } catch (HttpRejection invalid) {
            HttpErrors.write(http, (HttpServletResponse) response, invalid);
            return;
        }
        if (!streams.isEmpty()) Caller.limitToStreams(streams);
        http.setAttribute(TENANTS, streams.toArray(String[]::new));
        chain.doFilter(request, response);
    }

    /** Returns the tenants of the request that the current thread serves. */
    static List<String> tenants() {
        Object tenants =
                RequestContextHolder.currentRequestAttributes()
                        .getAttribute(TENANTS, RequestAttributes.SCOPE_REQUEST);
        return tenants instanceof String[] names ? List.of(names) : List.of();
    }
}
