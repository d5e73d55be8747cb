package io.lynse.config.settings;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.config.definition.Syntax;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** The keys and the limits of the HTTP API. */
@SettingGroup(topic = "limits")
@ConfigurationProperties("lynse.http")
public record HttpApiSettings(
        @Env("LYNSE_API_KEY")
                @Setting(
                        label = "KEY",
                        secret = true,
                        topic = "security",
                        help =
                                "Key that callers must send. Without a key, authentication is off."
                                        + " A shard node also sends this key to other shard nodes.")
                @Nullable String apiKey,
        @Env("LYNSE_ACCEPTED_API_KEYS")
                @Setting(
                        label = "KEY",
                        secret = true,
                        topic = "security",
                        help =
                                "Additional keys to accept during key rotation. Requires an API"
                                        + " key.")
                @DefaultValue
                List<String> acceptedApiKeys,
        @Env("LYNSE_API_KEYS_FILE")
                @Setting(
                        syntax = Syntax.PATH,
                        topic = "security",
                        help =
                                "[Named keys with roles](../operations/keys.md): read, write or"
                                    + " admin. Reloaded without a restart. A cluster also needs an"
                                    + " API key.")
                @Nullable String apiKeysFile,
        @Env("LYNSE_CLIENT_REQUEST_TIMEOUT_SECS")
                @Setting(
                        flags = "--request-timeout-secs",
                        syntax = Syntax.SECONDS,
                        min = 1,
                        yaml = false,
                        help =
                                "Timeout for a whole request. Must be positive, and can be"
                                        + " fractional.")
                @DefaultValue("300s")
                Duration requestTimeout,
        @Env("LYNSE_JSON_LIMIT_MB")
                @Setting(
                        syntax = Syntax.MEGABYTES,
                        min = 1,
                        subject = BODY_LIMITS,
                        yaml = false,
                        help = "Maximum JSON body in MiB, from 1 to 2047.")
                @DefaultValue("256MB")
                DataSize jsonLimit,
        @Env("LYNSE_PAYLOAD_LIMIT_MB")
                @Setting(
                        syntax = Syntax.MEGABYTES,
                        min = 1,
                        subject = BODY_LIMITS,
                        yaml = false,
                        help = "Maximum binary body in MiB, from 1 to 2047.")
                @DefaultValue("512MB")
                DataSize payloadLimit,
        @Env("LYNSE_SLOW_QUERY_WARN_MS")
                @Setting(
                        syntax = Syntax.MILLIS,
                        min = 0,
                        topic = "logging",
                        yaml = false,
                        help =
                                "Logs queries that take longer than this. `0` disables the slow"
                                        + " query log.")
                @DefaultValue("1000ms")
                Duration slowQuery,
        @Env("LYNSE_MAX_TOP_K")
                @Setting(
                        min = 0,
                        yaml = false,
                        help = "Maximum `k` of a search. `0` means unlimited.")
                @DefaultValue("10000")
                int maxTopK,
        @Env("LYNSE_MAX_BATCH_VECTORS")
                @Setting(
                        min = 0,
                        yaml = false,
                        help =
                                "Maximum number of vectors or ids in one request. `0` means"
                                        + " unlimited.")
                @DefaultValue("100000")
                int maxBatchVectors,
        @Env("LYNSE_MAX_COLLECTION_VECTORS")
                @Setting(
                        min = 0,
                        defaultText = "on a cluster `0`",
                        yaml = false,
                        help =
                                "Maximum number of vectors in one collection. `0` means unlimited."
                                    + " A cluster enforces it"
                                    + " [approximately](../internals/coordinators.md#row-limit).")
                @DefaultValue("10000000")
                long maxCollectionVectors,
        @Env("LYNSE_MAX_COLLECTION_VECTOR_BYTES")
                @Setting(
                        ignoredIn = {Layout.COORDINATOR, Layout.EQUAL_NODE},
                        exceptFor = "loading snapshots",
                        label = "BYTES",
                        min = 0,
                        yaml = false,
                        help =
                                "Maximum size of the vectors in one collection. Each named vector"
                                    + " field counts as if every row had a vector in it. `0` means"
                                    + " unlimited. Only a standalone node enforces it.")
                @DefaultValue("" + (1L << 40))
                long maxCollectionVectorBytes,
        @Env("LYNSE_AUDIT_LOG")
                @Setting(
                        syntax = Syntax.NEGATABLE,
                        topic = "logging",
                        yaml = false,
                        help =
                                "Writes admin actions and denied requests to the [audit"
                                        + " log](../operations/keys.md).")
                @DefaultValue("true")
                boolean auditLog,
        @Setting(
                        min = 1,
                        defaultText = "a quarter of the memory",
                        help =
                                "Off-heap budget shared by all HTTP and gRPC requests. When it is"
                                        + " full, new requests get status 429.")
                @Nullable DataSize requestMemory,
        @Setting(
                        min = 1,
                        defaultText = "a quarter of the maximum heap",
                        help = "The corresponding budget on the heap.")
                @Nullable DataSize requestHeap,
        @Setting(help = "Time for which a stopping process keeps serving open connections.")
                @DefaultValue("1s")
                Duration drainTimeout) {

    private static final String BODY_LIMITS = "lynse.http body limits";

    /** A body must fit into one buffer. */
    private static final long MAX_BODY = Integer.MAX_VALUE - 64L;

    public HttpApiSettings {
        Definition.checkAll(
                HttpApiSettings.class,
                apiKey,
                acceptedApiKeys,
                apiKeysFile,
                requestTimeout,
                jsonLimit,
                payloadLimit,
                slowQuery,
                maxTopK,
                maxBatchVectors,
                maxCollectionVectors,
                maxCollectionVectorBytes,
                auditLog,
                requestMemory,
                requestHeap,
                drainTimeout);
        var keys = new ApiKeys(apiKey, acceptedApiKeys);
        apiKey = keys.own();
        acceptedApiKeys = keys.accepted();
        if (apiKeysFile != null && apiKeysFile.isEmpty()) apiKeysFile = null;
        // A random key that no caller has protects gRPC and the internal routes.
        if (apiKeysFile != null && apiKey == null) apiKey = UUID.randomUUID().toString();
        if (jsonLimit.toBytes() > MAX_BODY || payloadLimit.toBytes() > MAX_BODY) {
            throw new IllegalArgumentException(
                    BODY_LIMITS + " must stay below 2 GB, because a body must fit into one buffer");
        }
    }

    public ApiKeys keys() {
        return new ApiKeys(apiKey, acceptedApiKeys);
    }

    /** Returns the off-heap bytes that requests may hold at once. */
    public long requestMemoryBytes() {
        return requestMemory != null
                ? requestMemory.toBytes()
                : MemoryPlan.ofThisProcess().bytesMax(MemoryUse.OFF_HEAP_WRITE_REQUESTS);
    }

    /** Returns the heap bytes that requests may hold at once. */
    public long requestHeapBytes() {
        return requestHeap != null
                ? requestHeap.toBytes()
                : MemoryPlan.ofThisProcess().bytesMax(MemoryUse.WRITE_REQUESTS);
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
