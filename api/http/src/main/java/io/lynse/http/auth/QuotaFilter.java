package io.lynse.http.auth;

import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.limit.CountedRequest;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RouteMatch;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Enforces the quotas of requests and ingest bytes per second. A request is refused before its body
 * is read, so it writes nothing. The query registry enforces the quota of concurrent queries.
 */
public final class QuotaFilter implements Filter {

    private final Map<String, KeyUsage> usageByKey = new ConcurrentHashMap<>();

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        KeyQuota quota = Caller.quota();
        if (quota.limits().isEmpty() || RouteMatch.of(request).access() == Access.PUBLIC) {
            chain.doFilter(request, response);
            return;
        }
        var in = (HttpServletRequest) request;
        KeyUsage usage =
                usageByKey.computeIfAbsent(
                        Caller.keyName(), name -> new KeyUsage(name, System::nanoTime));
        boolean ingests =
                RouteMatch.of(in).access() == Access.WRITE
                        && quota.limits().containsKey(KeyQuota.Kind.INGEST_BYTES_PER_SECOND);
        long declared = Math.max(0, in.getContentLengthLong());
        try {
            usage.admit(quota, ingests, declared);
        } catch (HttpRejection overQuota) {
            HttpErrors.write(in, (HttpServletResponse) response, overQuota);
            return;
        }
        chain.doFilter(
                ingests ? new CountedRequest(in, new Excess(usage, declared)) : in, response);
    }

    /** Charges what a chunked or decompressed body has beyond its declared length. */
    private static final class Excess implements LongConsumer {
        private final KeyUsage usage;
        private long charged;

        Excess(KeyUsage usage, long charged) {
            this.usage = usage;
            this.charged = charged;
        }

        @Override
        public void accept(long bytesRead) {
            if (bytesRead <= charged) return;
            usage.addIngestBytes(bytesRead - charged);
            charged = bytesRead;
        }
    }
}
