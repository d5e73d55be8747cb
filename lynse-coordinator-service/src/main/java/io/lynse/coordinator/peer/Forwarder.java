package io.lynse.coordinator.peer;

import io.lynse.coordinator.shardclient.transport.TlsFailure;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.net.HttpClients;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/** Forwards a request to the leader coordinator and returns its response unchanged. */
public final class Forwarder {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /**
     * A request to forward.
     *
     * @param target the path and query
     * @param headers the client's headers, including its API key
     */
    public record Request(String method, String target, Map<String, String> headers, byte[] body) {}

    private Forwarder() {}

    /**
     * Forwards one request.
     *
     * @param sslContext verifies the leader's TLS certificate
     * @return the response, or empty if the request was not executed because the connection failed
     *     or the target is no longer the leader
     * @throws LynseException OutcomeUnknown if the request was sent but no response arrived in time
     */
    public static Optional<HttpResponse<byte[]>> forward(
            String leader, Request request, Deadline deadline, SSLContext sslContext) {
        var out =
                build(leader, request)
                        .timeout(Duration.ofNanos(Math.max(1, deadline.remainingNanos())));
        // Use a new client, and thus a new connection, each time. If a pooled connection had been
        // closed, it would be unknown whether the request was sent. Forwarded requests are rare, so
        // the cost is acceptable.
        try (HttpClient client =
                HttpClients.builder(sslContext).connectTimeout(CONNECT_TIMEOUT).build()) {
            HttpResponse<byte[]> response =
                    client.send(out.build(), HttpResponse.BodyHandlers.ofByteArray());
            return response.headers()
                            .firstValue(ForwardPolicy.PROXIED)
                            .filter(ForwardPolicy.NOT_EXECUTED::equals)
                            .isPresent()
                    ? Optional.empty()
                    : Optional.of(response);
        } catch (ConnectException | HttpConnectTimeoutException notSent) {
            return Optional.empty();
        } catch (IOException broken) {
            String tlsFailure = TlsFailure.reason(broken);
            if (tlsFailure != null) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "cannot forward the request to the leader coordinator at "
                                        + leader
                                        + ": "
                                        + tlsFailure,
                                Duration.ofSeconds(1)),
                        broken);
            }
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "the request was forwarded to the leader coordinator at "
                                    + leader
                                    + ", but no response arrived: "
                                    + broken),
                    broken);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "this coordinator shut down while the leader at "
                                    + leader
                                    + " was executing the request"),
                    stopped);
        }
    }

    private static HttpRequest.Builder build(String leader, Request request) {
        if (URI.create(leader).getHost() == null) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "Cannot forward the request: the leader coordinator's"
                                    + " --coordinator-uri "
                                    + leader
                                    + " has no valid DNS host name. Use one without underscores.",
                            Duration.ofSeconds(1)));
        }
        try {
            var out = HttpRequest.newBuilder(URI.create(leader + request.target()));
            request.headers().forEach(out::header);
            return out.header(ForwardPolicy.PROXIED, "1")
                    .method(
                            request.method(),
                            HttpRequest.BodyPublishers.ofByteArray(request.body()));
        } catch (IllegalArgumentException malformed) {
            // The exception's message is left out because it can contain the caller's key.
            throw new LynseException(
                    LynseError.invalid(
                            "request",
                            "Malformed HTTP request: invalid percent-encoding in the URL, or an"
                                    + " invalid header value"));
        }
    }
}
