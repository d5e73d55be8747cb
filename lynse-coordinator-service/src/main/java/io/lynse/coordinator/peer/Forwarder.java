package io.lynse.coordinator.peer;

import io.lynse.coordinator.shardclient.Distrust;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Deadline;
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

/** Sends a request on to the leading coordinator and brings its answer back as it is. */
public final class Forwarder {

    private static final Duration CONNECT_MAX = Duration.ofSeconds(1);

    /**
     * @param target  path and query
     * @param headers the caller's own, its key among them
     */
    public record Request(String method, String target, Map<String, String> headers, byte[] body) {}

    private Forwarder() {}

    /**
     * @param trust  whose certificates are believed
     * @return empty: nobody listens there, or it does not lead any more; nothing was done
     * @throws LynseException OutcomeUnknown: it was sent, and no answer came back in time
     */
    public static Optional<HttpResponse<byte[]>> forward(String leader, Request request, Deadline deadline, SSLContext trust) {
        var out = build(leader, request).timeout(Duration.ofNanos(Math.max(1, deadline.remainingNanos())));
        // A client of its own each time, and so a fresh connection: one that was kept may be closed by now, and then nobody could tell whether
        // the request was sent. What is forwarded is rare enough for that.
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_MAX).sslContext(trust).build()) {
            HttpResponse<byte[]> answer = client.send(out.build(), HttpResponse.BodyHandlers.ofByteArray());
            return answer.headers().firstValue(ForwardPolicy.PROXIED).filter(ForwardPolicy.NOT_DONE::equals).isPresent() ? Optional.empty() : Optional.of(answer);
        } catch (ConnectException | HttpConnectTimeoutException notSent) {
            return Optional.empty();
        } catch (IOException broken) {
            String distrust = Distrust.reason(broken);
            if (distrust != null) throw new LynseException(new LynseError.Unavailable("the leading coordinator at " + leader + ": " + distrust, Duration.ofSeconds(1)), broken);
            throw new LynseException(new LynseError.OutcomeUnknown("the leading coordinator at " + leader + " was sent this request and did not answer: " + broken), broken);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new LynseException(new LynseError.OutcomeUnknown("this coordinator stopped while the one at " + leader + " was at work"), stopped);
        }
    }

    private static HttpRequest.Builder build(String leader, Request request) {
        if (URI.create(leader).getHost() == null) {
            throw new LynseException(new LynseError.Unavailable("Cannot forward the request: the leading coordinator's"
                    + " --coordinator-uri " + leader + " has no valid DNS host name. Use one without underscores.",
                    Duration.ofSeconds(1)));
        }
        try {
            var out = HttpRequest.newBuilder(URI.create(leader + request.target()));
            request.headers().forEach(out::header);
            return out.header(ForwardPolicy.PROXIED, "1")
                    .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
        } catch (IllegalArgumentException malformed) {
            // The exception's message is left out because it can contain the caller's key.
            throw new LynseException(LynseError.invalid(
                    "request", "Malformed HTTP request: invalid percent-encoding in the URL, or an invalid header value"));
        }
    }
}
