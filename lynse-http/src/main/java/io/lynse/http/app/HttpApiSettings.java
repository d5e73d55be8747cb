package io.lynse.http.app;

import io.lynse.http.auth.ApiKeys;
import io.lynse.memory.MachineResources;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * The limits of the HTTP API. A count of 0 disables that limit.
 *
 * @param apiKey the key that clients must send, or null for none
 * @param acceptedApiKeys additional keys that are accepted during key rotation
 * @param apiKeysFile the file of keys with roles, or null. If it is set without {@code apiKey}, a
 *     random key that no caller has protects gRPC and the internal routes
 * @param requestMemory the off-heap bytes that requests may hold at once (large bodies and their
 *     decoded data), above which new requests get a 429; null for a quarter of the machine's or
 *     container's memory
 * @param requestHeap the heap bytes that requests may hold at once (small bodies, parsed JSON,
 *     responses), above which new requests get a 429; null for a quarter of the maximum heap
 * @param slowQuery searches that take longer are logged; zero disables this
 * @param maxBatchVectors the maximum number of vectors or ids in one request
 * @param maxCollectionVectors the maximum number of vectors in a collection, enforced by the
 *     service
 * @param maxCollectionVectorBytes the maximum size of a collection's vectors, enforced by the
 *     service
 */
@ConfigurationProperties("lynse.http")
public record HttpApiSettings(
        @Nullable String apiKey,
        @DefaultValue List<String> acceptedApiKeys,
        @Nullable String apiKeysFile,
        @DefaultValue("256MB") DataSize jsonLimit,
        @DefaultValue("512MB") DataSize payloadLimit,
        @Nullable DataSize requestMemory,
        @Nullable DataSize requestHeap,
        @DefaultValue("300s") Duration requestTimeout,
        @DefaultValue("1s") Duration slowQuery,
        @DefaultValue("10000") int maxTopK,
        @DefaultValue("100000") int maxBatchVectors,
        @DefaultValue("10000000") long maxCollectionVectors,
        @DefaultValue("1099511627776") long maxCollectionVectorBytes,
        @DefaultValue("true") boolean auditLog) {

    /** A body must fit into one buffer. */
    private static final long MAX_BODY = Integer.MAX_VALUE - 64L;

    public HttpApiSettings {
        var keys = new ApiKeys(apiKey, acceptedApiKeys);
        apiKey = keys.own();
        acceptedApiKeys = keys.accepted();
        if (apiKeysFile != null && apiKeysFile.isEmpty()) apiKeysFile = null;
        if (apiKeysFile != null && apiKey == null) apiKey = UUID.randomUUID().toString();
        if (!requestTimeout.isPositive()) {
            throw new IllegalArgumentException(
                    "lynse.http.request-timeout must be above 0: " + requestTimeout);
        }
        if (jsonLimit.toBytes() < 1 || payloadLimit.toBytes() < 1) {
            throw new IllegalArgumentException("lynse.http body limits must be above 0");
        }
        if (jsonLimit.toBytes() > MAX_BODY || payloadLimit.toBytes() > MAX_BODY) {
            throw new IllegalArgumentException(
                    "lynse.http body limits must stay below 2 GB, because a body must fit into one"
                            + " buffer");
        }
        atLeastOne("request-memory", requestMemory);
        atLeastOne("request-heap", requestHeap);
        if (maxTopK < 0
                || maxBatchVectors < 0
                || maxCollectionVectors < 0
                || maxCollectionVectorBytes < 0) {
            throw new IllegalArgumentException("lynse.http limits must not be negative");
        }
    }

    public ApiKeys keys() {
        return new ApiKeys(apiKey, acceptedApiKeys);
    }

    /** Returns the off-heap bytes that requests may hold at once. */
    public long requestMemoryBytes() {
        return requestMemory != null ? requestMemory.toBytes() : MachineResources.memoryBytes() / 4;
    }

    /** Returns the heap bytes that requests may hold at once. */
    public long requestHeapBytes() {
        return requestHeap != null ? requestHeap.toBytes() : Runtime.getRuntime().maxMemory() / 4;
    }

    private static void atLeastOne(String name, @Nullable DataSize size) {
        if (size != null && size.toBytes() < 1) {
            throw new IllegalArgumentException("lynse.http." + name + " must be above 0: " + size);
        }
    }

    /** Describes the settings without revealing the keys. */
    @Override
    public String toString() {
        return "HttpApiSettings[key="
                + keys()
                + ", jsonLimit="
                + jsonLimit
                + ", payloadLimit="
                + payloadLimit
                + ", requestTimeout="
                + requestTimeout
                + ", maxTopK="
                + maxTopK
                + ", maxBatchVectors="
                + maxBatchVectors
                + "]";
    }
}
