package io.lynse.http.origin;

import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;

/**
 * Lets web pages of the listed origins call the API. It runs before the key is checked, because a
 * browser sends a preflight request without one. Cookies and other credentials that a browser adds
 * by itself are never allowed.
 */
public final class CorsFilter implements Filter {
    private static final String PREFLIGHT_CACHE_SECONDS = "3600";

    private final AllowedOrigins origins;

    public CorsFilter(AllowedOrigins origins) {
        this.origins = origins;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var in = (HttpServletRequest) request;
        var out = (HttpServletResponse) response;
        origins.setHeaders(in, out);
        if (!origins.isEnabled(in)
                || !in.getMethod().equals("OPTIONS")
                || in.getHeader("Access-Control-Request-Method") == null) {
            chain.doFilter(request, response);
        } else if (origins.allows(in)) {
            out.setHeader("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE");
            // A wildcard would not cover Authorization.
            String headers = in.getHeader("Access-Control-Request-Headers");
            if (headers != null) out.setHeader("Access-Control-Allow-Headers", headers);
            out.setHeader("Access-Control-Max-Age", PREFLIGHT_CACHE_SECONDS);
            out.setContentLength(0);
        } else {
            String reason = "The request's origin is not listed in --allowed-origins.";
            HttpErrors.json(in, out, new HttpRejection(403, ErrorCodes.FORBIDDEN, reason));
        }
    }
}
