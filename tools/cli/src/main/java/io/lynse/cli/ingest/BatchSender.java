package io.lynse.cli.ingest;

import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.LogsClient.IngestResult;
import io.lynse.cli.client.LogsClient.IngestRoute;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/** Sends batches of events. All attempts of a batch share one idempotency key. */
public final class BatchSender {

    private static final long BACKOFF_MILLIS_MIN = 100;
    private static final long BACKOFF_MILLIS_MAX = 5_000;

    private final LogsClient client;
    private final Map<String, String> headers;
    private final Duration retryTimeout;
    private final Consumer<String> warnings;

    /**
     * Creates a sender.
     *
     * @param retryTimeout how long a batch is retried after its first failure
     * @param warnings receives one message for each batch that is retried
     */
    public BatchSender(
            LogsClient client,
            Map<String, String> headers,
            Duration retryTimeout,
            Consumer<String> warnings) {
        this.client = client;
        this.headers = Map.copyOf(headers);
        this.retryTimeout = retryTimeout;
        this.warnings = warnings;
    }

    /** Sends lines that continue no earlier batch. */
    public IngestResult send(byte[] lines) {
        return send(IngestRoute.LINES, lines, null);
    }

    /**
     * Returns when the server has acknowledged the batch.
     *
     * @param lineContext from the response to the previous batch of the same log
     * @throws LogRequestException a permanent failure, or the last failure before the timeout
     */
    IngestResult send(IngestRoute route, byte[] batch, @Nullable String lineContext) {
        var batchHeaders = new HashMap<>(headers);
        if (lineContext != null) batchHeaders.put(LogsClient.LINE_CONTEXT_HEADER, lineContext);
        return sendWithKey(route, batch, batchHeaders, UUID.randomUUID().toString());
    }

    /** Sends a JSON array of events in the form in which a query returns them. */
    public IngestResult sendVerbatim(byte[] events, String idempotencyKey) {
        return sendWithKey(IngestRoute.VERBATIM, events, headers, idempotencyKey);
    }

    private IngestResult sendWithKey(
            IngestRoute route, byte[] batch, Map<String, String> batchHeaders, String key) {
        long deadlineNanos = 0;
        long backoffMillis = BACKOFF_MILLIS_MIN;
        for (boolean first = true; ; first = false) {
            try {
                return client.ingest(route, batch, batchHeaders, key);
            } catch (LogRequestException failure) {
                if (first) deadlineNanos = System.nanoTime() + retryTimeout.toNanos();
                long remainingMillis = (deadlineNanos - System.nanoTime()) / 1_000_000;
                if (!failure.isTemporary() || remainingMillis <= 0) throw failure;
                if (first) {
                    warnings.accept(
                            "retrying for up to %d s: %s"
                                    .formatted(retryTimeout.toSeconds(), failure.getMessage()));
                }
                long delayMillis = Math.max(backoffMillis, failure.retryAfter().toMillis());
                try {
                    Thread.sleep(Math.min(delayMillis, remainingMillis));
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw failure;
                }
                backoffMillis = Math.min(2 * backoffMillis, BACKOFF_MILLIS_MAX);
            }
        }
    }
}
