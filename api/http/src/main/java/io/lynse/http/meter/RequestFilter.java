package io.lynse.http.meter;

import io.lynse.http.error.HttpErrors;
import io.lynse.http.routetable.IdempotencyHeader;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.RouteRegistry;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The outermost filter. It looks up the route for the other filters, adds {@code x-request-id} to
 * every response, and counts and times every request.
 */
public final class RequestFilter implements Filter {

    private static final Logger log = LoggerFactory.getLogger(RequestFilter.class);

    private final AtomicLong requests = new AtomicLong();
    private final RouteRegistry routes;
    private final HttpMeters meters;
    private final RequestActivity activity;

    public RequestFilter(RouteRegistry routes, HttpMeters meters, RequestActivity activity) {
        this.routes = routes;
        this.meters = meters;
        this.activity = activity;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var http = (HttpServletRequest) request;
        var httpResponse = (HttpServletResponse) response;
        long id = requests.incrementAndGet();
        httpResponse.setHeader(HttpErrors.REQUEST_ID, Long.toString(id));
        IdempotencyHeader.markIgnored(http, httpResponse);
        long start = System.nanoTime();
        RouteMatch route = routes.resolve(http);
        boolean failed = true;
        try {
            chain.doFilter(request, response);
            failed = false;
        } finally {
            long nanos = System.nanoTime() - start;
            int status = failed ? 500 : HttpErrors.status(http, httpResponse);
            meters.record(route, status, failed, nanos);
            activity.record(route, status, nanos);
            if (log.isDebugEnabled()) {
                log.atDebug()
                        .addKeyValue("request", id)
                        .addKeyValue("method", http.getMethod())
                        .addKeyValue("path", route.path())
                        .addKeyValue("status", status)
                        .addKeyValue("micros", nanos / 1000)
                        .log("http_request");
            }
        }
    }
}
