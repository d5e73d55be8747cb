package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.peer.ForwardPolicy;
import io.lynse.coordinator.peer.ForwardPolicy.Decision;
import io.lynse.coordinator.peer.Forwarder;
import io.lynse.coordinator.peer.LeaderSupport;
import io.lynse.coordinator.peer.RequiredCollectionRequest;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.Tenant;
import io.lynse.http.codec.PlainTextRejection;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.request.Deadline;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.util.ContentCachingResponseWrapper;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * Forwards control requests from a standby coordinator to the leader. Runs after the API key and
 * body filters.
 */
public final class ForwardFilter implements Filter {

    /**
     * How long a request waits for a leader. This covers the takeover of a released lease, but not
     * the expiry of a lease.
     */
    private static final Duration LEADER_WAIT = Duration.ofMillis(2500);

    /**
     * How long a forwarded response waits for the local image to reflect the change. The usual wait
     * is the time for a metadata change to reach a coordinator.
     */
    private static final Duration IMAGE_WAIT = Duration.ofSeconds(2);

    private static final Duration BACKOFF = Duration.ofMillis(100);

    /** Control requests are small: a few names and settings. */
    private static final int BODY_MAX = 16 << 20;

    private static final List<String> FORWARDED_HEADERS =
            List.of("Authorization", "Content-Type", "Accept", "Idempotency-Key", Tenant.HEADER);
    private static final List<String> RELAYED_HEADERS =
            List.of("Content-Type", "Retry-After", "WWW-Authenticate");

    private final LeaseElector lease;
    private final MetadataAuthority authority;
    private final String self;
    private final Duration requestTimeout;
    private final Forwarder forwarder;

    /**
     * Creates the filter.
     *
     * @param self this coordinator's address
     * @param sslContext verifies the leader's TLS certificate
     */
    public ForwardFilter(
            LeaseElector lease,
            MetadataAuthority authority,
            String self,
            Duration requestTimeout,
            SSLContext sslContext) {
        this.lease = lease;
        this.authority = authority;
        this.self = self;
        this.requestTimeout = requestTimeout;
        this.forwarder = new Forwarder(sslContext);
    }

    @Override
    public void destroy() {
        forwarder.close();
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var in = (HttpServletRequest) request;
        var out = (HttpServletResponse) response;
        if (!RouteMatch.of(in).has(Trait.LEADER_ONLY)) {
            chain.doFilter(in, out);
            return;
        }
        if (lease.heldLease().isPresent()) {
            handleLocally(in, out, chain);
            return;
        }
        boolean local;
        byte[] body;
        try {
            body = readBody(in);
            local =
                    in.getRequestURI().equals(RequiredCollectionRequest.PATH)
                                    && RequiredCollectionRequest.onlyOpens(body, authority.image())
                            || !tryForward(in, out, body);
        } catch (LynseException | PlainTextRejection rejected) {
            HttpErrors.write(in, out, rejected);
            return;
        }
        if (local) handleLocally(new BufferedRequest(in, body), out, chain);
    }

    /**
     * Handles a request on this coordinator. The response to a forwarded request carries the
     * metadata version that includes its changes.
     */
    private void handleLocally(HttpServletRequest in, HttpServletResponse out, FilterChain chain)
            throws IOException, ServletException {
        if (in.getHeader(ForwardPolicy.PROXIED) == null) {
            chain.doFilter(in, out);
            return;
        }
        var buffered = new ContentCachingResponseWrapper(out);
        chain.doFilter(in, buffered);
        out.setHeader(ForwardPolicy.META_EPOCH, Long.toString(authority.image().metaEpoch()));
        out.setHeader("Connection", "close"); // The Forwarder can then reuse its client.
        buffered.copyBodyToResponse();
    }

    private static byte[] readBody(HttpServletRequest in) throws IOException {
        // Memory is counted while the body is read, because a few kilobytes of gzip can expand to
        // the limit.
        InputStream stream = in.getInputStream();
        var body = new ByteArrayOutputStream();
        byte[] part = new byte[8192];
        for (int read; (read = stream.read(part)) >= 0; ) {
            int size = body.size() + read;
            if (size > BODY_MAX) {
                throw new LynseException(new LynseError.PayloadTooLarge(size, BODY_MAX));
            }
            BodyFilter.memory(in).countHeap(read);
            body.write(part, 0, read);
        }
        return body.toByteArray();
    }

    /**
     * Forwards the request to the leader and relays the response.
     *
     * @return false if the request was not forwarded, because this coordinator has become the
     *     leader or there is no leader
     */
    private boolean tryForward(HttpServletRequest in, HttpServletResponse out, byte[] body)
            throws IOException {
        RouteMatch route = RouteMatch.of(in);
        Deadline deadline = Deadline.after(ForwardPolicy.timeout(route, requestTimeout));
        boolean proxied = in.getHeader(ForwardPolicy.PROXIED) != null;
        if (route.has(Trait.MAY_ACT_AS_ADMIN)) Caller.forwardsAdminAction();
        Supplier<Forwarder.Request> request =
                () -> {
                    LeaderSupport.require(in.getRequestURI(), body, authority.image());
                    return request(in, body);
                };
        Optional<HttpResponse<byte[]>> response;
        try {
            response = forward(request, proxied, deadline);
        } catch (LynseException rejected) {
            if (proxied) out.setHeader(ForwardPolicy.PROXIED, ForwardPolicy.NOT_EXECUTED);
            throw rejected;
        }
        if (response.isPresent()) relay(response.get(), out);
        return response.isPresent();
    }

    /**
     * Sends a request to the leader, and waits until the local image has its changes.
     *
     * @param request called before each attempt
     * @param proxied whether another coordinator forwarded the request, which is then never sent
     * @return the response, or empty if this coordinator is the leader or there is no leader
     */
    public Optional<HttpResponse<byte[]>> forward(
            Supplier<Forwarder.Request> request, boolean proxied, Deadline deadline) {
        Deadline wait = deadline.atMost(LEADER_WAIT);
        while (true) {
            switch (ForwardPolicy.decide(
                    self, lease.heldLease().isPresent(), lease.status().leader(), proxied)) {
                case Decision.HandleLocally() -> {
                    return Optional.empty();
                }
                case Decision.Reject(LynseError error) -> throw new LynseException(error);
                case Decision.Forward(String leader) -> {
                    Optional<HttpResponse<byte[]>> response =
                            forwarder.forward(leader, request.get(), deadline);
                    if (response.isPresent()) {
                        awaitImage(
                                response.get()
                                        .headers()
                                        .firstValueAsLong(ForwardPolicy.META_EPOCH)
                                        .orElse(0),
                                deadline.atMost(IMAGE_WAIT));
                        return response;
                    } // Otherwise retry: a new leader takes over when the old lease expires.
                }
                case Decision.NoLeader() -> {}
            }
            // Without a leader, handle the request locally. That rejects it, or reports an invalid
            // argument.
            if (wait.passed() || !backOff()) return Optional.empty();
        }
    }

    /**
     * Waits for the local image to reach a version. Otherwise the client's next request could see a
     * dropped collection or miss a new one.
     */
    private void awaitImage(long metaEpoch, Deadline deadline) {
        ClusterImage image = authority.image();
        while (image.metaEpoch() < metaEpoch
                && !deadline.passed()
                && !Thread.currentThread().isInterrupted()) {
            image = authority.awaitNewer(image, deadline);
        }
    }

    private static Forwarder.Request request(HttpServletRequest in, byte[] body) {
        var headers = new LinkedHashMap<String, String>();
        for (String name : FORWARDED_HEADERS) {
            String value = in.getHeader(name);
            if (value != null) headers.put(name, value);
        }
        headers.computeIfPresent("Authorization", (_, key) -> Caller.forwardedAuthorization(key));
        String query = in.getQueryString();
        return new Forwarder.Request(
                in.getMethod(),
                in.getRequestURI() + (query == null ? "" : "?" + query),
                headers,
                body);
    }

    private static void relay(HttpResponse<byte[]> response, HttpServletResponse out)
            throws IOException {
        out.setStatus(response.statusCode());
        for (String name : RELAYED_HEADERS) {
            response.headers().firstValue(name).ifPresent(value -> out.setHeader(name, value));
        }
        out.setContentLength(response.body().length);
        out.getOutputStream().write(response.body());
    }

    private static boolean backOff() {
        try {
            Thread.sleep(BACKOFF);
            return true;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
