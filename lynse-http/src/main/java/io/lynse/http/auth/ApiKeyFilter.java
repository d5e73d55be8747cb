package io.lynse.http.auth;

import io.lynse.error.LynseError;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.LogErrors;
import io.lynse.http.error.LogErrors.LogError;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.FilterConfig;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/**
 * Authenticates a request, applies the {@link AccessPolicy} and writes the {@link AuditLog}. The
 * key is a bearer token, the HTTP Basic password, or an Elasticsearch {@code ApiKey}. The Splunk
 * HEC routes also accept {@code Authorization: Splunk KEY}.
 */
public final class ApiKeyFilter implements Filter {

    private static final LogError AUTH_REQUIRED =
            new LogError(
                    401,
                    "AUTH_REQUIRED",
                    "This route requires an API key. Send it as Authorization: Bearer KEY.");
    private static final LogError INVALID_TOKEN =
            new LogError(401, "INVALID_TOKEN", "The Authorization header has no valid API key.");

    private static final int ACTION_LENGTH_MAX = 200;

    private final ApiKeys keys;
    private final @Nullable KeysFile file;
    private final AuditLog audit;

    /**
     * Creates the filter.
     *
     * @param keys the keys with full access; without any, every request is allowed
     * @param file the keys with roles, or null
     */
    public ApiKeyFilter(ApiKeys keys, @Nullable KeysFile file, AuditLog audit) {
        if (keys.own() == null && file != null) {
            throw new IllegalArgumentException("a keys file requires a key for internal routes");
        }
        this.keys = keys;
        this.file = file;
        this.audit = audit;
    }

    @Override
    public void init(FilterConfig config) {
        if (file != null) file.start();
    }

    @Override
    public void destroy() {
        if (file != null) file.close();
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var in = (HttpServletRequest) request;
        var out = (HttpServletResponse) response;
        // Tomcat selects the servlet by the decoded and normalized path, not by the raw one.
        String routed = in.getServletPath() + Objects.requireNonNullElse(in.getPathInfo(), "");
        Optional<Access> entry = AccessPolicy.entry(in.getMethod(), routed);
        Access required =
                entry.equals(Optional.of(Access.NODE))
                        ? Access.NODE
                        : AccessPolicy.required(in.getMethod(), in.getRequestURI());
        KeyGrant grant = authenticate(in.getRequestURI(), in.getHeader("Authorization"));
        var caller = new Caller(grant, in.getRemoteAddr());
        if (!grant.allows(required)) {
            deny(in, out, caller, grant, required);
            return;
        }
        int status = 500;
        try {
            serveAs(caller, in, out, chain);
            status = out.getStatus();
        } finally {
            // A path without an entry is not a route, so a request for it is not an admin action.
            boolean admin = caller.usedAdmin() || (entry.isPresent() && required == Access.ADMIN);
            if (status == 401 || status == 403) {
                audit.denied(caller, action(in), status);
            } else if (admin && !caller.isAudited()) {
                audit.completed(caller, action(in), status);
            }
        }
    }

    private static void serveAs(
            Caller caller, ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try {
            ScopedValue.where(Caller.CURRENT, caller)
                    .call(
                            () -> {
                                chain.doFilter(request, response);
                                return true;
                            });
        } catch (IOException | ServletException | RuntimeException declared) {
            throw declared;
        } catch (Exception undeclared) {
            throw new ServletException(undeclared);
        }
    }

    private void deny(
            HttpServletRequest in,
            HttpServletResponse out,
            Caller caller,
            KeyGrant grant,
            Access required)
            throws IOException {
        boolean validKey = grant.allows(Access.ANY);
        audit.denied(caller, action(in), validKey ? 403 : 401);
        if (validKey) {
            HttpErrors.write(in, out, caller.forbidden(required, action(in)));
        } else if (LogErrors.appliesTo(in)) {
            LogErrors.send(in, out, grant.equals(KeyGrant.NO_KEY) ? AUTH_REQUIRED : INVALID_TOKEN);
        } else {
            HttpErrors.error(in, out, new LynseError.Unauthorized("Unauthorized"));
        }
    }

    /** Omits the query string, which can contain data or a misplaced key. */
    private static String action(HttpServletRequest request) {
        String action = request.getMethod() + " " + request.getRequestURI();
        return action.substring(0, Math.min(action.length(), ACTION_LENGTH_MAX));
    }

    private KeyGrant authenticate(String path, @Nullable String authorization) {
        if (keys.own() == null) return KeyGrant.OPEN_SERVER;
        if (authorization == null) return KeyGrant.NO_KEY;
        for (String key : PresentedKeys.candidates(path, authorization)) {
            if (keys.accepts(key)) return KeyGrant.PROCESS_KEY;
            KeyGrant named = file == null ? null : file.find(key);
            if (named != null) return named;
        }
        return KeyGrant.WRONG_KEY;
    }
}
