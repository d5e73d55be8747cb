package io.lynse.http.auth;

import io.lynse.error.LynseError;
import io.lynse.http.error.HttpErrors;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;

/**
 * Requires an API key, sent as a bearer token or as the HTTP Basic password. Paths are compared
 * before decoding, so no encoding of a protected path can match a public one.
 */
public final class ApiKeyFilter implements Filter {

    private static final Set<String> PUBLIC_PATHS = Set.of("/", "/healthz", "/health", "/readyz");
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";

    private final ApiKeys keys;

    public ApiKeyFilter(ApiKeys keys) {
        this.keys = keys;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var http = (HttpServletRequest) request;
        if (PUBLIC_PATHS.contains(http.getRequestURI())
                || isAuthorized(http.getHeader("Authorization"))) {
            chain.doFilter(request, response);
        } else {
            HttpErrors.error(
                    http,
                    (HttpServletResponse) response,
                    new LynseError.Unauthorized("Unauthorized"));
        }
    }

    private boolean isAuthorized(@Nullable String authorization) {
        if (authorization == null) return false;
        if (authorization.startsWith(BEARER)) {
            return keys.accepts(authorization.substring(BEARER.length()));
        }
        if (!authorization.startsWith(BASIC)) return false;
        try {
            String credentials =
                    new String(
                            Base64.getDecoder()
                                    .decode(authorization.substring(BASIC.length()).strip()),
                            StandardCharsets.UTF_8);
            int colon = credentials.indexOf(':');
            return colon >= 0 && keys.accepts(credentials.substring(colon + 1));
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }
}
