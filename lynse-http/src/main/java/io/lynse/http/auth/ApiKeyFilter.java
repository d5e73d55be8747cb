package io.lynse.http.auth;

import io.lynse.error.LynseError;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.LogErrors;
import io.lynse.http.error.LogErrors.LogError;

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
 * Requires an API key, sent as a bearer token or as the HTTP Basic password. The Splunk HEC routes
 * also accept {@code Authorization: Splunk KEY}. Paths are compared before decoding, so no encoding
 * of a protected path can match a public one.
 */
public final class ApiKeyFilter implements Filter {

    private static final Set<String> PUBLIC_PATHS =
            Set.of("/", "/healthz", "/health", "/readyz", "/docs");
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";
    private static final String SPLUNK = "Splunk ";
    private static final String HEC_PATH = "/services/collector";

    private static final LogError AUTH_REQUIRED =
            new LogError(
                    401,
                    "AUTH_REQUIRED",
                    "This route requires an API key. Send it as Authorization: Bearer KEY.");
    private static final LogError INVALID_TOKEN =
            new LogError(401, "INVALID_TOKEN", "The Authorization header has no valid API key.");

    private final ApiKeys keys;

    public ApiKeyFilter(ApiKeys keys) {
        this.keys = keys;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var http = (HttpServletRequest) request;
        String path = http.getRequestURI();
        String authorization = http.getHeader("Authorization");
        if (PUBLIC_PATHS.contains(path) || isAuthorized(path, authorization)) {
            chain.doFilter(request, response);
        } else if (LogErrors.appliesTo(http)) {
            LogErrors.send(
                    http,
                    (HttpServletResponse) response,
                    authorization == null ? AUTH_REQUIRED : INVALID_TOKEN);
        } else {
            HttpErrors.error(
                    http,
                    (HttpServletResponse) response,
                    new LynseError.Unauthorized("Unauthorized"));
        }
    }

    private boolean isAuthorized(String path, @Nullable String authorization) {
        if (authorization == null) return false;
        if (authorization.startsWith(SPLUNK) && path.startsWith(HEC_PATH)) {
            return keys.accepts(authorization.substring(SPLUNK.length()));
        }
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
