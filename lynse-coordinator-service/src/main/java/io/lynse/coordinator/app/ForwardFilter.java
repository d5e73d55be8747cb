package io.lynse.coordinator.app;

import io.lynse.coordinator.lease.LeaseKeeper;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.peer.ForwardPolicy;
import io.lynse.coordinator.peer.ForwardPolicy.Decision;
import io.lynse.coordinator.peer.Forwarder;
import io.lynse.coordinator.peer.OpenRequest;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.codec.TextRefusal;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.springframework.web.util.ContentCachingResponseWrapper;

/** Forwards control requests from a standby coordinator to the leader. Runs after the API key and body filters. */
final class ForwardFilter implements Filter {

    /** How long a request waits for a leader. This covers the takeover of a released lease, but not the expiry of a lease. */
    private static final Duration LEADER_WAIT = Duration.ofMillis(2500);

    /** How long a forwarded response waits for the local image to reflect the change. The usual wait is the time for a metadata change to reach a coordinator. */
    private static final Duration IMAGE_WAIT = Duration.ofSeconds(2);

    private static final Duration PAUSE = Duration.ofMillis(100);

    /** Control requests are small: a few names and settings. */
    private static final int BODY_MAX = 16 << 20;

    private static final List<String> SENT_ON = List.of("Authorization", "Content-Type", "Accept", "Idempotency-Key");
    private static final List<String> BROUGHT_BACK = List.of("Content-Type", "Retry-After", "WWW-Authenticate");

    private final LeaseKeeper lease;
    private final MetadataAuthority authority;
    private final String self;
    private final Duration requestMax;
    private final SSLContext trust;

    /**
     * Creates the filter.
     *
     * @param self this coordinator's address
     * @param trust verifies the leader's TLS certificate
     */
    ForwardFilter(LeaseKeeper lease, MetadataAuthority authority, String self, Duration requestMax, SSLContext trust) {
        this.lease = lease;
        this.authority = authority;
        this.self = self;
        this.requestMax = requestMax;
        this.trust = trust;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain) throws IOException, ServletException {
        var in = (HttpServletRequest) request;
        var out = (HttpServletResponse) response;
        if (!ForwardPolicy.isControl(in.getRequestURI())) {
            chain.doFilter(in, out);
            return;
        }
        if (lease.leads().isPresent()) {
            answer(in, out, chain);
            return;
        }
        boolean here;
        byte[] body;
        try {
            body = body(in);
            here = in.getRequestURI().equals(OpenRequest.PATH) && OpenRequest.onlyOpens(body, authority.image()) || !isAnsweredElsewhere(in, out, body);
        } catch (LynseException | TextRefusal refused) {
            HttpErrors.write(in, out, refused);
            return;
        }
        if (here) answer(new BufferedRequest(in, body), out, chain);
    }

    /** Handles a request on this coordinator. The response to a forwarded request carries the metadata version that includes its changes. */
    private void answer(HttpServletRequest in, HttpServletResponse out, FilterChain chain) throws IOException, ServletException {
        if (in.getHeader(ForwardPolicy.PROXIED) == null) {
            chain.doFilter(in, out);
            return;
        }
        var answer = new ContentCachingResponseWrapper(out);
        chain.doFilter(in, answer);
        out.setHeader(ForwardPolicy.META_EPOCH, Long.toString(authority.image().metaEpoch()));
        answer.copyBodyToResponse();
    }

    private static byte[] body(HttpServletRequest in) throws IOException {
        // Memory is counted while the body is read, because a few kilobytes of gzip can expand to the limit.
        InputStream stream = in.getInputStream();
        var body = new ByteArrayOutputStream();
        byte[] part = new byte[8192];
        for (int read; (read = stream.read(part)) >= 0; ) {
            int size = body.size() + read;
            if (size > BODY_MAX) throw new LynseException(new LynseError.PayloadTooLarge(size, BODY_MAX));
            BodyFilter.memory(in).countHeap(read);
            body.write(part, 0, read);
        }
        return body.toByteArray();
    }

    /**
     * Forwards the request to the leader and relays the response.
     *
     * @return false if the request was not forwarded, because this coordinator has become the leader or there is no leader
     */
    private boolean isAnsweredElsewhere(HttpServletRequest in, HttpServletResponse out, byte[] body) throws IOException {
        Deadline deadline = Deadline.after(requestMax);
        Deadline wait = deadline.atMost(LEADER_WAIT);
        boolean proxied = in.getHeader(ForwardPolicy.PROXIED) != null;
        while (true) {
            switch (ForwardPolicy.decide(self, lease.leads().isPresent(), lease.status().leader(), proxied)) {
                case Decision.Here() -> {
                    return false;
                }
                case Decision.Refused(LynseError error) -> {
                    if (proxied) out.setHeader(ForwardPolicy.PROXIED, ForwardPolicy.NOT_DONE);
                    throw new LynseException(error);
                }
                case Decision.ToLeader(String leader) -> {
                    Optional<HttpResponse<byte[]>> answer = Forwarder.forward(leader, request(in, body), deadline, trust);
                    if (answer.isPresent()) {
                        awaitImage(answer.get().headers().firstValueAsLong(ForwardPolicy.META_EPOCH).orElse(0), deadline.atMost(IMAGE_WAIT));
                        bringBack(answer.get(), out);
                        return true;
                    } // Otherwise retry: a new leader takes over when the old lease expires.
                }
                case Decision.NoLeader() -> {}
            }
            // Without a leader, handle the request locally. That rejects it, or reports an invalid argument.
            if (wait.passed() || !paused()) return false;
        }
    }

    /** Waits for the local image to reach a version. Otherwise the client's next request could see a dropped collection or miss a new one. */
    private void awaitImage(long metaEpoch, Deadline deadline) {
        ClusterImage seen = authority.image();
        while (seen.metaEpoch() < metaEpoch && !deadline.passed() && !Thread.currentThread().isInterrupted()) seen = authority.newerThan(seen, deadline);
    }

    private static Forwarder.Request request(HttpServletRequest in, byte[] body) {
        var headers = new LinkedHashMap<String, String>();
        for (String name : SENT_ON) {
            String value = in.getHeader(name);
            if (value != null) headers.put(name, value);
        }
        String query = in.getQueryString();
        return new Forwarder.Request(in.getMethod(), in.getRequestURI() + (query == null ? "" : "?" + query), headers, body);
    }

    private static void bringBack(HttpResponse<byte[]> answer, HttpServletResponse out) throws IOException {
        out.setStatus(answer.statusCode());
        for (String name : BROUGHT_BACK) answer.headers().firstValue(name).ifPresent(value -> out.setHeader(name, value));
        out.setContentLength(answer.body().length);
        out.getOutputStream().write(answer.body());
    }

    private static boolean paused() {
        try {
            Thread.sleep(PAUSE);
            return true;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
