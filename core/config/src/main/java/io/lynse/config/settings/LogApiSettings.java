package io.lynse.config.settings;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.config.definition.Syntax;
import io.lynse.model.logs.LogSettings;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

import java.time.Duration;

/**
 * The settings of log streams. The retention and the partition count are this node's choices for
 * {@link LogSettings}, or null for none.
 */
@SettingGroup(topic = "streams")
@ConfigurationProperties("lynse.logs")
public record LogApiSettings(
        @Env("LYNSE_RETENTION")
                @Setting(
                        min = 1,
                        defaultText = "the recorded value, or `7d`",
                        help =
                                "A block of events is deleted once its newest event arrived longer"
                                    + " ago than this. The events' own timestamps do not matter."
                                    + " The recorded value [changes only if all nodes set the same"
                                    + " one](../guides/logs.md#change-the-retention).")
                @Nullable Duration retention,
        @Env("LYNSE_STORAGE_COMPRESSION")
                @Setting(
                        ignoredIn = Layout.COORDINATOR,
                        section = "storage",
                        label = "CODEC",
                        choices = {"lz4", "zstd"},
                        help = "Compression of log segments. A node reads both formats.")
                @DefaultValue("zstd")
                String compression,
        @Env("LYNSE_STORAGE_FLUSH_THRESHOLD")
                @Setting(
                        section = "storage",
                        min = 1,
                        help = "Raw bytes that seal a block, per stream and shard group.")
                @DefaultValue("512MB")
                DataSize flushThreshold,
        @Env("LYNSE_STORAGE_CACHE_MAX_BYTES")
                @Setting(
                        ignoredIn = Layout.COORDINATOR,
                        section = "storage",
                        min = 0,
                        help =
                                "Maximum size of the result cache of log queries. The cache uses at"
                                        + " most an eighth of the heap. `0` disables it.")
                @DefaultValue("1GB")
                DataSize cacheMaxBytes,
        @Env("LYNSE_QUERY_MAX_CONCURRENT")
                @Setting(
                        section = "query",
                        min = 1,
                        max = 1_000_000,
                        help =
                                "Log queries that one process coordinates at once. Further queries"
                                    + " get status 429, unless their API key has less than an equal"
                                    + " share.")
                @DefaultValue("10")
                int maxConcurrentQueries,
        @Env("LYNSE_CLUSTER_PARTITION_COUNT")
                @Setting(
                        section = "cluster",
                        min = 1,
                        max = 65_536,
                        defaultText = "`" + LogSettings.DEFAULT_PARTITION_COUNT + "`",
                        help =
                                "Number of partitions to which an event's `host` is hashed. The"
                                    + " cluster records the most common value once it has events or"
                                    + " a node sets this flag or `--retention`. A later change has"
                                    + " no effect, and is reported.")
                @Nullable Integer partitionCount,
        @Env("LYNSE_INGEST_ES_COMPAT_ADVERTISED_VERSION")
                @Setting(
                        section = "ingest.es_compat",
                        label = "VERSION",
                        help = "Elasticsearch version that log shippers see.")
                @DefaultValue("8.15.0")
                String elasticsearchVersion,
        @Env("LYNSE_INGEST_OTLP_HTTP_LISTEN")
                @Setting(
                        section = "ingest.otlp",
                        syntax = Syntax.LISTEN_OR_OFF,
                        help =
                                "`HOST:PORT` of an additional listener for OTLP/HTTP, such as"
                                        + " `0.0.0.0:4318`. The main port always accepts OTLP.")
                @DefaultValue("off")
                @Nullable String otlpListen,
        @Env("LYNSE_INGEST_OTLP_GRPC_LISTEN")
                @Setting(
                        section = "ingest.otlp",
                        syntax = Syntax.LISTEN_OR_OFF,
                        help =
                                "`HOST:PORT` of a listener for OTLP logs over gRPC, such as"
                                        + " `0.0.0.0:4317`.")
                @DefaultValue("off")
                @Nullable String otlpGrpcListen) {

    public LogApiSettings {
        Definition.checkAll(
                LogApiSettings.class,
                retention,
                compression,
                flushThreshold,
                cacheMaxBytes,
                maxConcurrentQueries,
                partitionCount,
                elasticsearchVersion,
                otlpListen,
                otlpGrpcListen);
        if ("".equals(otlpListen) || "off".equals(otlpListen)) otlpListen = null;
        if ("".equals(otlpGrpcListen) || "off".equals(otlpGrpcListen)) otlpGrpcListen = null;
    }
}
