package io.lynse.cli.transfer;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.client.Retry;
import io.lynse.cli.client.Target;
import io.lynse.cli.client.TerminalText;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The calls that import and export make on one collection. Each call is safe to retry. */
final class RemoteCollection {

    /** The dimension is 0 until the first write sets it. */
    record Schema(int dimension, ElementType type, @Nullable String embedField) {}

    /** Exceeds the server's default request timeout, so that the server's error arrives first. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(330);

    private final LynseClient client;
    private final Target target;
    private final Duration retryTimeout;
    private final Consumer<String> warnings;
    private boolean responded;

    RemoteCollection(
            LynseClient client, Target target, Duration retryTimeout, Consumer<String> warnings) {
        this.client = client;
        this.target = target;
        this.retryTimeout = retryTimeout;
        this.warnings = warnings;
    }

    String name() {
        return TerminalText.escape(target.database() + "/" + target.collection());
    }

    /** Returns null if the collection does not exist. */
    @Nullable Schema schema() {
        if (!call("/database_exists", Map.of()).path("exists").asBoolean(false)
                || !call("/is_collection_exists", Map.of()).path("exists").asBoolean(false)) {
            return null;
        }
        JsonNode config = call("/get_collection_config", Map.of()).path("config");
        boolean half = config.path("dtypes").asString("").equals(ElementType.FLOAT16.text());
        return new Schema(
                config.path("dim").asInt(0),
                half ? ElementType.FLOAT16 : ElementType.FLOAT32,
                config.path("properties").path("embed_field").stringValue(null));
    }

    void create(Schema schema) {
        call("/create_database", Map.of());
        var options =
                new HashMap<String, Object>(
                        Map.of("dim", schema.dimension(), "dtypes", schema.type().text()));
        if (schema.embedField() != null) options.put("embed_field", schema.embedField());
        call("/required_collection", options);
    }

    void write(WriteBatch batch, long firstFreeId) {
        WriteBatch.Request request = batch.encode(target, firstFreeId);
        String key = UUID.randomUUID().toString();
        retrying(() -> {
            client.write(request.path(), request.contentType(), request.body(), key);
            return true;
        });
    }

    JsonNode call(String path, Map<String, ?> parameters) {
        return retrying(() -> client.call(path, body(parameters)));
    }

    byte[] callForBytes(String path, Map<String, ?> parameters) {
        return retrying(() -> client.callForBytes(path, body(parameters)));
    }

    private Map<String, Object> body(Map<String, ?> parameters) {
        Map<String, Object> body = LynseClient.requestBody(target);
        body.putAll(parameters);
        return body;
    }

    private <T> T retrying(Supplier<T> call) {
        T result =
                Retry.get(
                        retryTimeout,
                        this::isTemporary,
                        text -> warnings.accept(TerminalText.escape(text)),
                        call);
        responded = true;
        return result;
    }

    private boolean isTemporary(RuntimeException failure) {
        if (failure instanceof HttpStatusException status)
            return status.isRetryableIfIdempotent() || status.isBadGateway();
        // If the server has never responded, the URL is probably wrong.
        return failure instanceof LynseUnreachable && responded;
    }
}
