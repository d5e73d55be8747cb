package io.lynse.http.app;

import io.lynse.error.LynseError;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.ingest.WriteGate;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.boot.web.servlet.FilterRegistrationBean;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Rejects data requests with status 503 and the progress while a restore is incomplete. */
public final class RestoreFilter implements Filter, WriteGate {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private final Supplier<Optional<String>> progress;

    private RestoreFilter(Supplier<Optional<String>> progress) {
        this.progress = progress;
    }

    /**
     * Returns the registration of a filter that runs after the API key check.
     *
     * @param progress describes the running restore, or returns empty; must not block
     */
    public static FilterRegistrationBean<RestoreFilter> registration(
            Supplier<Optional<String>> progress) {
        var registration = new FilterRegistrationBean<>(new RestoreFilter(progress));
        registration.setOrder(HttpApi.FILTERS_END - 2);
        registration.addUrlPatterns("/*");
        return registration;
    }

    @Override
    public Optional<String> refusal() {
        return progress.get();
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var http = (HttpServletRequest) request;
        Optional<String> running = progress.get();
        if (running.isEmpty() || RouteMatch.of(http).has(Trait.DURING_RESTORE)) {
            chain.doFilter(request, response);
        } else {
            HttpErrors.error(
                    http,
                    (HttpServletResponse) response,
                    new LynseError.Unavailable(running.get(), RETRY_AFTER));
        }
    }
}
