package io.lynse.embeddings;

import io.lynse.config.settings.EmbeddingSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.CaBundle;
import io.lynse.model.request.Deadline;
import io.lynse.net.ExponentialBackoff;
import io.lynse.net.HttpClients;
import io.lynse.net.OutboundProxies;
import io.micrometer.core.instrument.MeterRegistry;

import tools.jackson.databind.json.JsonMapper;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import javax.net.ssl.SSLHandshakeException;

/**
 * Calls the embeddings endpoint, with bounded concurrency and retries.
 *
 * <p>An endpoint can echo the API key in any encoding, and the HTTP client's exceptions can quote a
 * response. Errors therefore contain only a status or an exception's type, and have no cause.
 */
final class Endpoint implements AutoCloseable {

    private static final int ATTEMPTS_MAX = 4;
    private static final int WAITING_MAX = 256;
    private static final long RESPONSE_BYTES_PER_TEXT = 256 << 10;
    static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /** The endpoint has refused a batch as invalid or too large. */
    static final class RefusedBatchException extends Exception {
        final int status;

        private RefusedBatchException(int status) {
            super("HTTP " + status, null, false, false);
            this.status = status;
        }
    }

    private final EmbeddingSettings settings;
    private final MeterRegistry registry;
    private final URI uri;
    private final Semaphore permits;
    private final HttpClient client;
    private final Optional<String> proxyAuthorization;

    Endpoint(EmbeddingSettings settings, MeterRegistry registry) {
        this.settings = settings;
        this.registry = registry;
        // OpenAI's clients take a base URL, so users are likely to configure one.
        this.uri =
                URI.create(
                        Objects.requireNonNull(settings.url())
                                .replaceFirst("^(\\w+://[^/?]+)/?$", "$1/v1")
                                .replaceFirst("/v1/?$", "/v1/embeddings"));
        this.permits = new Semaphore(settings.maxConcurrent(), true);
        var proxies = OutboundProxies.fromEnvironment();
        this.proxyAuthorization = proxies.authorization(uri);
        HttpClient.Builder builder =
                HttpClients.builder().proxy(proxies).connectTimeout(Duration.ofSeconds(10));
        if ("https".equalsIgnoreCase(uri.getScheme())) {
            CaBundle.configured("embeddings.ca_bundle", settings.caBundle(), System.getenv())
                    .ifPresent(bundle -> builder.sslContext(bundle.context()));
        }
        this.client = builder.build();
    }

    /** Returns the unit vectors of one batch. */
    List<float[]> embed(List<String> texts, Deadline requestDeadline) throws RefusedBatchException {
        Deadline deadline = requestDeadline.atMost(settings.timeout());
        try {
            if (permits.getQueueLength() >= WAITING_MAX
                    || !permits.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
                throw new LynseException(
                        new LynseError.Overloaded(
                                "too many requests are waiting for the embeddings endpoint",
                                RETRY_AFTER));
            }
            try {
                return EmbeddingResponse.parse(sendWithRetries(texts, deadline), texts.size());
            } finally {
                permits.release();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw failure("call was interrupted");
        }
    }

    /** A rate limit can last for a minute, so a 429 is retried until the deadline. */
    private byte[] sendWithRetries(List<String> texts, Deadline deadline)
            throws InterruptedException, RefusedBatchException {
        int failedAttempts = 0;
        for (int attempt = 1; ; attempt++) {
            Duration backoff = BACKOFF.afterFailures(attempt);
            LynseException failure;
            try {
                HttpResponse<byte[]> response = send(texts, deadline);
                int status = response.statusCode();
                if (status == 200) return response.body();
                if (status == 400 || status == 413 || status == 422)
                    throw new RefusedBatchException(status);
                if (status != 429) failedAttempts++;
                failure = statusFailure(status);
                if (status != 408 && status != 429 && status < 500) throw failure;
                backoff =
                        backoff.plus(
                                retryAfter(
                                        response.headers().firstValue("Retry-After").orElse("0"),
                                        Instant.now()));
            } catch (ExecutionException failed) {
                failedAttempts++;
                failure = connectionFailure(Objects.requireNonNullElse(failed.getCause(), failed));
            }
            if (failedAttempts == ATTEMPTS_MAX
                    || backoff.toMillis() >= deadline.remainingMillis()
                    || !pause(backoff, deadline)) throw failure;
        }
    }

    private static LynseException connectionFailure(Throwable cause) {
        if (cause instanceof SSLHandshakeException) {
            return failure(
                    "failed the TLS handshake. Check LYNSE_EMBEDDINGS_URL. For a private CA, set"
                            + " LYNSE_EMBEDDINGS_CA_BUNDLE to its PEM file.");
        }
        return failure(
                "is unreachable, or its response is incomplete or too large ("
                        + cause.getClass().getSimpleName()
                        + "). Check LYNSE_EMBEDDINGS_URL and any proxy.");
    }

    /** Returns false as soon as the request is cancelled. */
    private static boolean pause(Duration time, Deadline deadline) throws InterruptedException {
        var cancelled = new CountDownLatch(1);
        try (var _ = deadline.control().onCancel(cancelled::countDown)) {
            return !cancelled.await(time.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private HttpResponse<byte[]> send(List<String> texts, Deadline deadline)
            throws ExecutionException, InterruptedException {
        byte[] body =
                JsonMapper.shared()
                        .writeValueAsBytes(
                                Map.of(
                                        "model",
                                        Objects.requireNonNull(settings.model()),
                                        "input",
                                        texts));
        var request =
                HttpRequest.newBuilder(uri)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (settings.apiKey() != null)
            request.header("Authorization", "Bearer " + settings.apiKey());
        proxyAuthorization.ifPresent(value -> request.header("Proxy-Authorization", value));
        long start = System.nanoTime();
        String status = "none";
        // The client's own timeout does not cover a body that stalls.
        var pending =
                client.sendAsync(
                        request.build(),
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofByteArray(),
                                RESPONSE_BYTES_PER_TEXT * texts.size()));
        CompletableFuture<HttpResponse<byte[]>> awaited = pending.copy();
        try (var _ = deadline.control().onCancel(() -> awaited.cancel(false))) {
            HttpResponse<byte[]> response =
                    awaited.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
            status = String.valueOf(response.statusCode());
            return response;
        } catch (TimeoutException | CancellationException slow) {
            throw failure("timed out. Send fewer texts, or raise LYNSE_EMBEDDINGS_TIMEOUT.");
        } finally {
            pending.cancel(true);
            registry.timer("lynse.embeddings.calls", "status", status)
                    .record(Duration.ofNanos(System.nanoTime() - start));
        }
    }

    /** Parses a number of seconds or an HTTP date. Any other value means no delay. */
    static Duration retryAfter(String header, Instant now) {
        if (header.matches("\\d{1,12}")) return Duration.ofSeconds(Long.parseLong(header));
        try {
            Instant time = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
            return time.isAfter(now) ? Duration.between(now, time) : Duration.ZERO;
        } catch (DateTimeException malformed) {
            return Duration.ZERO;
        }
    }

    private static LynseException statusFailure(int status) {
        String returned = "returned HTTP " + status + ". ";
        return switch (status) {
            case 401, 403 -> failure(returned + "Check LYNSE_EMBEDDINGS_API_KEY.");
            case 301, 302, 303, 307, 308 ->
                    failure(returned + "Set LYNSE_EMBEDDINGS_URL to the target of the redirect.");
            case 404, 405 ->
                    failure(returned + "Check LYNSE_EMBEDDINGS_URL and LYNSE_EMBEDDINGS_MODEL.");
            case 407 -> failure(returned + "Check the credentials in HTTPS_PROXY or HTTP_PROXY.");
            case 429 -> failure(returned + "Retry later, or check your quota.");
            default -> failure(returned + "See the endpoint's log.");
        };
    }

    static LynseException failure(String predicate) {
        return new LynseException(
                new LynseError.Unavailable("the embeddings endpoint " + predicate, RETRY_AFTER));
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
