package io.lynse.coordinator.peer;

import io.lynse.coordinator.failover.CoordinatorPeers;
import io.lynse.coordinator.lease.LeaseStatus;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.net.HttpClients;
import io.lynse.tls.CertificateRejection;
import io.lynse.tls.Tls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends messages to the HTTP port of other coordinators. An undeliverable message is dropped, and
 * its sender repeats it later.
 */
public final class HttpPeers implements CoordinatorPeers, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(HttpPeers.class);

    /** The route on which a coordinator receives peer messages. */
    public static final String PATH = "/internal/coordinator";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** Limits the messages in flight if a coordinator hangs. Further messages are dropped. */
    private static final int IN_FLIGHT_MAX = 64;

    private static final int REPORT_BYTES_MAX = 64 << 10;

    private final String self;
    private final Supplier<LeaseStatus> status;
    private final CoordinatorKeys keys;
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);
    private final HttpClient client;

    /**
     * Creates the client.
     *
     * @param self this coordinator's address, to which nothing is sent
     * @param status supplies the live coordinators and the leader
     * @param tls verifies the certificates of other coordinators
     */
    public HttpPeers(String self, Supplier<LeaseStatus> status, CoordinatorKeys keys, Tls tls) {
        this.self = self;
        this.status = status;
        this.keys = keys;
        this.client = HttpClients.builder(tls.context()).connectTimeout(CONNECT_TIMEOUT).build();
    }

    @Override
    public void sendToLeader(Message message) {
        LeaseStatus.Leader leader = status.get().leader();
        if (leader != null && !leader.self() && !leader.uri().isEmpty()) {
            send(leader.uri(), message);
        }
    }

    @Override
    public void broadcast(Message message) {
        status.get().recipients().forEach(uri -> send(uri, message));
    }

    /** The address comes from a message, so it is used only if a coordinator has announced it. */
    @Override
    public void sendTo(String uri, Message message) {
        if (status.get().recipients().contains(uri)) {
            send(uri, message);
        }
    }

    private void send(String uri, Message message) {
        if (uri.equals(self) || !inFlight.tryAcquire()) return;
        HttpRequest request;
        try {
            request =
                    request(uri + PATH)
                            .POST(HttpRequest.BodyPublishers.ofByteArray(PeerJson.encode(message)))
                            .build();
        } catch (IllegalArgumentException invalidAddress) {
            inFlight.release();
            log.atWarn()
                    .addKeyValue("coordinator", uri)
                    .addKeyValue("reason", invalidAddress.getMessage())
                    .log("a coordinator announced an invalid address");
            return;
        }
        client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .whenComplete((response, failure) -> {
                    inFlight.release();
                    if (failure != null) {
                        log.atDebug()
                                .addKeyValue("coordinator", uri)
                                .addKeyValue("reason", failure.toString())
                                .log("failed to send a message to a coordinator");
                    } else if (response.headers()
                            .firstValue(CertificateRejection.HEADER)
                            .isPresent()) {
                        log.atWarn()
                                .addKeyValue("coordinator", uri)
                                .addKeyValue(
                                        "reason",
                                        response.headers()
                                                .firstValue(CertificateRejection.HEADER)
                                                .orElseThrow())
                                .log(
                                        "a coordinator rejected this coordinator's TLS"
                                                + " certificate; check --tls-certificate and"
                                                + " --tls-authority");
                    } else if (response.statusCode() / 100 != 2) {
                        log.atWarn()
                                .addKeyValue("coordinator", uri)
                                .addKeyValue("status", response.statusCode())
                                .log(
                                        "a coordinator rejected a message; all coordinators"
                                                + " need the same --api-key and"
                                                + " --shard-api-key");
                    }
                });
    }

    /** Reads the log settings of the other coordinators in parallel, and omits those that fail. */
    public List<SettingsReport> settingsOf(List<String> uris) {
        List<CompletableFuture<Optional<SettingsReport>>> reports =
                uris.stream().filter(uri -> !uri.equals(self)).map(this::requestSettings).toList();
        return reports.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList();
    }

    private CompletableFuture<Optional<SettingsReport>> requestSettings(String uri) {
        return call("GET", uri + PATH, REPORT_BYTES_MAX)
                .thenApply(response -> Optional.of(SettingsReportJson.decode(response.body())))
                .exceptionally(_ -> Optional.empty());
    }

    boolean isSelf(String uri) {
        return uri.equals(self);
    }

    /** Sends a request without a body. The result fails if it takes too long or is too large. */
    CompletableFuture<HttpResponse<byte[]>> call(
            String method, String url, int bytesMax, String... headers) {
        return call(method, url, bytesMax, RESPONSE_TIMEOUT, headers);
    }

    /**
     * Posts a request without a body, and waits for the response.
     *
     * @throws LynseException Unavailable if no complete response arrives in time
     */
    public HttpResponse<byte[]> post(String uri, String target, int bytesMax, Duration timeout) {
        try {
            return call("POST", uri + target, bytesMax, timeout).join();
        } catch (CompletionException failed) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "the coordinator at " + uri + " did not respond: " + failed.getCause(),
                            Duration.ofSeconds(1)),
                    failed);
        }
    }

    private CompletableFuture<HttpResponse<byte[]>> call(
            String method, String url, int bytesMax, Duration timeout, String... headers) {
        return CompletableFuture.completedFuture(url)
                .thenCompose(_ ->
                        client.sendAsync(
                                request(url, headers)
                                        .timeout(timeout)
                                        .method(method, HttpRequest.BodyPublishers.noBody())
                                        .build(),
                                HttpResponse.BodyHandlers.limiting(
                                        HttpResponse.BodyHandlers.ofByteArray(), bytesMax)))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private HttpRequest.Builder request(String url, String... headers) {
        var request =
                HttpRequest.newBuilder(URI.create(url))
                        .timeout(RESPONSE_TIMEOUT)
                        .header("Content-Type", "application/json");
        if (headers.length > 0) request.headers(headers);
        if (keys.api() != null) request.header("Authorization", "Bearer " + keys.api());
        if (keys.shard().own() != null) request.header(CoordinatorKeys.HEADER, keys.shard().own());
        return request;
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
