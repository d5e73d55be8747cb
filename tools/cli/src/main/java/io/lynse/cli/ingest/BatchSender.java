package io.lynse.cli.ingest;

import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.LogsClient.IngestResult;
import io.lynse.cli.client.LogsClient.IngestRoute;
import io.lynse.cli.client.Retry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends batches of events. A retry of a batch stores nothing twice. */
public final class BatchSender {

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
        String key = UUID.randomUUID().toString();
        var batchHeaders = new HashMap<>(headers);
        if (lineContext != null) batchHeaders.put(LogsClient.LINE_CONTEXT_HEADER, lineContext);
        return retry(() -> client.ingest(route, batch, batchHeaders, key));
    }

    /** Sends a JSON array of events in the form in which a query returns them. */
    public IngestResult sendVerbatim(byte[] events, String idempotencyKey) {
        return retry(() -> client.ingest(IngestRoute.VERBATIM, events, headers, idempotencyKey));
    }

    /** Sends a Loki push request. The server recognizes repeated entries by their content. */
    public IngestResult push(byte[] body, long entries) {
        return retry(() -> client.push(body, entries, headers));
    }

    private IngestResult retry(Supplier<IngestResult> call) {
        return Retry.get(
                retryTimeout,
                failure -> failure instanceof LogRequestException request && request.isTemporary(),
                warnings,
                call);
    }
}
