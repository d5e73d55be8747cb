package io.lynse.http.auth;

import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.limit.CountedRequest;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.function.LongConsumer;

/**
 * Counts the usage of each key, and enforces the quotas of requests and ingest bytes per second. A
 * request is refused before its body is read, so it writes nothing. The query registry enforces the
 * quota of concurrent queries.
 */
public final class QuotaFilter implements Filter {

    private final UsageRegistry registry;

    public QuotaFilter(UsageRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        RouteMatch route = RouteMatch.of(request);
        if (isExempt(route)) {
            chain.doFilter(request, response);
            return;
        }
        var in = (HttpServletRequest) request;
        KeyQuota quota = Caller.quota();
        KeyUsage usage = registry.of(Caller.keyName());
        boolean ingests = route.access() == Access.WRITE;
        long declared = in.getContentLengthLong();
        try {
            usage.admit(quota, ingests, Math.max(0, declared));
        } catch (HttpRejection overQuota) {
            HttpErrors.write(in, (HttpServletResponse) response, overQuota);
            return;
        }
        boolean countsReads = ingests && declared < 0;
        chain.doFilter(
                countsReads ? new CountedRequest(in, new BodyCharge(usage, quota)) : in, response);
    }

    private boolean isExempt(RouteMatch route) {
        return route.access() == Access.PUBLIC
                || route.access() == Access.NODE
                || (route.has(Trait.LOAD_CONTROL)
                        && registry.of(Caller.keyName()).tryAdmitFree(Caller.quota()));
    }

    /** Charges a chunked or decompressed body while it is read. */
    private static final class BodyCharge implements LongConsumer {
        private final KeyUsage usage;
        private final KeyQuota quota;
        private long charged;

        BodyCharge(KeyUsage usage, KeyQuota quota) {
            this.usage = usage;
            this.quota = quota;
        }

        @Override
        public void accept(long bytesRead) {
            usage.addIngestBytes(quota, bytesRead - charged);
            charged = bytesRead;
        }
    }
}
