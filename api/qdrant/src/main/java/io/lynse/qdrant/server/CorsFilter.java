package io.lynse.qdrant.server;

import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.routetable.SeparatePort;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.List;

/**
 * Lets web pages of the listed origins call the REST port. It runs before the key is checked,
 * because a browser sends a preflight request without one. Cookies and other credentials that a
 * browser adds by itself are never allowed.
 */
final class CorsFilter implements Filter {
    private static final String PREFLIGHT_CACHE_SECONDS = "3600";

    private final List<String> origins;

    /**
     * Creates the filter.
     *
     * @param origins if empty, the filter has no effect; {@code *} stands for every origin
     */
    CorsFilter(List<String> origins) {
        this.origins = List.copyOf(origins);
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (origins.isEmpty() || !(SeparatePort.of(request) instanceof RestPort)) {
            chain.doFilter(request, response);
            return;
        }
        var in = (HttpServletRequest) request;
        var out = (HttpServletResponse) response;
        boolean allowed = setHeaders(in, out);
        if (!in.getMethod().equals("OPTIONS")
                || in.getHeader("Access-Control-Request-Method") == null) {
            chain.doFilter(request, response);
        } else if (allowed) {
            out.setHeader("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE");
            // A wildcard would not cover Authorization.
            String headers = in.getHeader("Access-Control-Request-Headers");
            if (headers != null) out.setHeader("Access-Control-Allow-Headers", headers);
            out.setHeader("Access-Control-Max-Age", PREFLIGHT_CACHE_SECONDS);
            out.setContentLength(0);
        } else {
            String reason = "The request's origin is not listed in --qdrant-cors-origins.";
            HttpErrors.json(in, out, new HttpRejection(403, "forbidden", reason));
        }
    }

    boolean lists(String origin) {
        return origins.contains("*") || origins.stream().anyMatch(origin::equalsIgnoreCase);
    }

    /** Sets the headers of any response, and returns whether the request's origin is listed. */
    boolean setHeaders(HttpServletRequest request, HttpServletResponse response) {
        if (origins.isEmpty()) return false;
        response.setHeader("Vary", "Origin");
        String origin = request.getHeader("Origin");
        if (origin == null || !lists(origin)) return false;
        response.setHeader("Access-Control-Allow-Origin", origin);
        response.setHeader("Access-Control-Expose-Headers", "*");
        return true;
    }
}
