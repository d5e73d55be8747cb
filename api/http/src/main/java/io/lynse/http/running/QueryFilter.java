package io.lynse.http.running;

import io.lynse.http.auth.Caller;
import io.lynse.http.error.CancelledQueries;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.routetable.FilterScope;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.Trait;
import io.lynse.http.tomcat.ClientSocket;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.time.Duration;

/**
 * Keeps each request that {@linkplain RouteMatch#isQuery is a query} in the {@link QueryRegistry}
 * while it is served, and logs it if it was slow. All ports pass this filter, so an API needs no
 * code of its own for that.
 */
public final class QueryFilter implements Filter {

    private final RouteRegistry routes;
    private final QueryRegistry registry;
    private final SlowQueryLog slowQueries;

    /**
     * Creates the filter.
     *
     * @param slowThreshold queries that take longer are logged; zero disables this
     */
    public QueryFilter(RouteRegistry routes, QueryRegistry registry, Duration slowThreshold) {
        this.routes = routes;
        this.registry = registry;
        this.slowQueries = new SlowQueryLog(slowThreshold);
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var in = (HttpServletRequest) request;
        // An admin key can reach a handler through a spelling of its path that no route declares.
        RouteMatch route =
                RouteMatch.of(in).declared() ? RouteMatch.of(in) : routes.findNormalized(in);
        if (route.declared() && !route.isQuery()) {
            chain.doFilter(request, response);
            return;
        }
        var out = (HttpServletResponse) response;
        RunningQuery query;
        try {
            String profile = in.getHeader(PlanHeader.REQUEST);
            boolean profiled = profile != null && PlanHeader.isRequested(profile);
            query =
                    registry.register(
                            Caller.keyName(),
                            Caller.subject(),
                            Caller.quota(),
                            Caller.revocation(),
                            Caller.address(),
                            route.path(),
                            ClientSocket.disconnectCheck(in));
            if (profiled) query.control().startProfile();
        } catch (HttpRejection rejected) {
            HttpErrors.write(in, out, rejected);
            return;
        }
        BodyFilter.memory(in).trackWith(share -> query.control().track(share)::close);
        CancelledQueries.attach(in, query.control());
        int status = 500;
        try {
            FilterScope.continueWith(RunningQuery.CURRENT, query, in, out, chain);
            status = HttpErrors.status(in, out);
        } finally {
            query.ignoreDisconnect();
            query.release();
            if (!route.has(Trait.ENDLESS)) slowQueries.record(query, status);
        }
    }
}
