package io.lynse.coordinator.app;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.http.app.Env;
import io.lynse.http.app.ServeOptions;
import io.lynse.http.app.SettingsException;
import io.lynse.http.auth.ApiKeys;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The flags of {@code lynse serve --role coordinator}.
 *
 * <p>Precedence, highest first: command line, environment, {@code --config} file, {@code
 * cluster.json}, default. As in LynseDB, there is one exception: metadata owners in {@code
 * cluster.json} override those in the environment.
 */
public final class CoordinatorOptions {

    static final String OWNERS_VARIABLE = "LYNSE_CLUSTER_METADATA_OWNERS";

    @Option(
            names = "--cluster-config",
            paramLabel = "FILE",
            description =
                    "the cluster.json file that lists the shard groups; to join an existing"
                            + " cluster, --metadata-owners is enough")
    @Env("LYNSE_CLUSTER_CONFIG")
    private @Nullable Path clusterConfig;

    @Option(
            names = "--cluster-state",
            paramLabel = "FILE",
            description =
                    "this coordinator's local cache of the cluster metadata; default"
                            + " cluster_state.cache.json")
    @Env("LYNSE_CLUSTER_STATE")
    private @Nullable Path clusterState;

    @Option(
            names = "--shard-api-key",
            paramLabel = "KEY",
            description = "API key sent to shard nodes; none by default")
    @Env("LYNSE_SHARD_API_KEY")
    private @Nullable String shardApiKey;

    @Option(
            names = "--accepted-shard-api-keys",
            paramLabel = "KEY",
            split = ",",
            description =
                    "additional shard API keys to accept from other coordinators during key"
                            + " rotation")
    @Env("LYNSE_ACCEPTED_SHARD_API_KEYS")
    private List<String> acceptedShardApiKeys = List.of();

    @Option(
            names = "--coordinator-uri",
            paramLabel = "URI",
            description =
                    "the address that other coordinators use to reach this one; default: derived"
                            + " from --host and --port")
    @Env("LYNSE_COORDINATOR_URI")
    private @Nullable String coordinatorUri;

    @Option(
            names = "--coordinator-id",
            paramLabel = "ID",
            description = "stable, unique name of this coordinator; default: its URI")
    @Env("LYNSE_COORDINATOR_ID")
    private @Nullable String coordinatorId;

    @Option(
            names = "--coordinator-lease-secs",
            paramLabel = "SECS",
            description = "duration of the leader lease; default 5")
    @Env("LYNSE_COORDINATOR_LEASE_SECS")
    private @Nullable Double leaseSecs;

    @Option(
            names = "--metadata-owners",
            paramLabel = "URI",
            split = ",",
            description =
                    "shard nodes that store the cluster metadata (an odd number, such as 1, 3 or"
                            + " 5); default: from cluster.json, then "
                            + OWNERS_VARIABLE
                            + ", otherwise inferred")
    private List<String> metadataOwners = List.of();

    @Option(
            names = "--metadata-wait-secs",
            paramLabel = "SECS",
            description = "how long to wait for the metadata owners at startup; default 120")
    @Env("LYNSE_METADATA_WAIT_SECS")
    private @Nullable Double metadataWaitSecs;

    @Option(
            names = "--health-interval-secs",
            paramLabel = "SECS",
            defaultValue = "1.0",
            description = "interval between health probes of a node; default ${DEFAULT-VALUE}")
    @Env("LYNSE_HEALTH_INTERVAL_SECS")
    private double healthIntervalSecs = 1;

    @Option(
            names = "--health-failures",
            paramLabel = "N",
            defaultValue = "3",
            description =
                    "consecutive failed probes after which a node is unhealthy; default"
                            + " ${DEFAULT-VALUE}")
    @Env("LYNSE_HEALTH_FAILURES")
    private int healthFailures = 3;

    @Option(
            names = "--health-fast-failover",
            paramLabel = "BOOL",
            arity = "1",
            defaultValue = "true",
            description =
                    "probe a node immediately when connections or requests to it fail; default"
                            + " ${DEFAULT-VALUE}")
    @Env("LYNSE_HEALTH_FAST_FAILOVER")
    private boolean healthFastFailover = true;

    @Option(
            names = "--require-witness",
            paramLabel = "BOOL",
            arity = "1",
            defaultValue = "true",
            description =
                    "promote a restarted member only after another in-sync member has confirmed"
                            + " that its log is current; with false, a primary restored from an old"
                            + " disk can lose acknowledged writes")
    @Env("LYNSE_REQUIRE_WITNESS")
    private boolean requireWitness = true;

    /**
     * Reads the cluster configuration. Returns {@link ClusterConfig#NONE} if only metadata owners
     * were given.
     *
     * @throws SettingsException if neither a file nor metadata owners were given
     * @throws ConfigException if the file is invalid
     */
    ClusterConfig cluster(Map<String, String> environment) {
        if (clusterConfig != null) return ClusterConfigFile.read(clusterConfig);
        if (metadataOwners.isEmpty() && environment.getOrDefault(OWNERS_VARIABLE, "").isBlank()) {
            throw new SettingsException(
                    "a coordinator needs --cluster-config FILE (or LYNSE_CLUSTER_CONFIG): the JSON"
                            + " file that lists the shard groups; to join an existing cluster,"
                            + " --metadata-owners is enough");
        }
        return ClusterConfig.NONE;
    }

    /**
     * Merges the flags, the environment and the cluster configuration.
     *
     * @throws SettingsException if a value is invalid
     */
    CoordinatorSettings settings(
            ClusterConfig cluster, ServeOptions serve, Map<String, String> environment) {
        if (!(healthIntervalSecs > 0)) {
            throw new SettingsException(
                    "--health-interval-secs must be above 0: " + healthIntervalSecs);
        }
        if (healthFailures < 1) {
            throw new SettingsException("--health-failures must be at least 1: " + healthFailures);
        }
        if (leaseSecs != null && !(leaseSecs > 0)) {
            throw new SettingsException("--coordinator-lease-secs must be above 0: " + leaseSecs);
        }
        if (metadataWaitSecs != null && !(metadataWaitSecs > 0)) {
            throw new SettingsException(
                    "--metadata-wait-secs must be above 0: " + metadataWaitSecs);
        }
        if (serve.hasApiKeysFile()) requireNodeKeys(cluster, serve);
        boolean hasCertificate = serve.tls().hasCertificate();
        String uri =
                firstNonNull(
                        coordinatorUri,
                        cluster.coordinatorUri(),
                        (hasCertificate ? "https://" : "http://")
                                + advertisedHost(serve.host())
                                + ":"
                                + serve.port());
        if (!uri.matches("https?://[^/]+(/.*)?")) {
            throw new SettingsException(
                    "--coordinator-uri must have the form http://host:7637, got " + uri);
        }
        // Without a certificate, https:// is still allowed, because a proxy may terminate TLS.
        if (hasCertificate && !uri.startsWith("https://")) {
            throw new SettingsException(
                    "--coordinator-uri must begin with https:// when --tls-certificate is set: "
                            + uri);
        }
        List<NodeAddress> ownerAddresses = owners(cluster, environment);
        if (hasCertificate && !ownerAddresses.stream().allMatch(NodeAddress::secure)) {
            throw new SettingsException(
                    "--tls-certificate is set, but the shard nodes have http:// addresses: use TLS"
                            + " on all nodes of a cluster, or on none");
        }
        try {
            return new CoordinatorSettings(
                    cluster,
                    firstNonNull(
                            clusterState,
                            cluster.statePath(),
                            CoordinatorSettings.DEFAULT_STATE_PATH),
                    shardKeys(cluster),
                    firstNonNull(coordinatorId, cluster.coordinatorId(), uri),
                    uri,
                    firstNonNull(
                            leaseSecs == null ? null : millis(leaseSecs),
                            cluster.coordinatorLease(),
                            CoordinatorSettings.DEFAULT_LEASE),
                    ownerAddresses,
                    metadataWaitSecs == null
                            ? CoordinatorSettings.DEFAULT_OWNERS_WAIT
                            : millis(metadataWaitSecs));
        } catch (IllegalArgumentException invalid) {
            throw new SettingsException(String.valueOf(invalid.getMessage()));
        }
    }

    /** Processes never send a key from the keys file, so the file cannot protect a cluster. */
    private void requireNodeKeys(ClusterConfig cluster, ServeOptions serve) {
        String apiKey = serve.apiKey() != null ? serve.apiKey() : cluster.apiKey();
        if (apiKey == null || apiKey.isEmpty() || shardKeys(cluster).own() == null) {
            throw new SettingsException(
                    "--api-keys-file on a coordinator also needs --api-key and --shard-api-key,"
                            + " with which the processes of a cluster authenticate each other");
        }
    }

    private ApiKeys shardKeys(ClusterConfig cluster) {
        String own = shardApiKey != null ? shardApiKey : cluster.shardApiKey();
        if (own == null && !acceptedShardApiKeys.isEmpty()) {
            throw new SettingsException(
                    "--accepted-shard-api-keys needs --shard-api-key: without it, coordinators are"
                            + " not authenticated");
        }
        return new ApiKeys(own, acceptedShardApiKeys);
    }

    private List<NodeAddress> owners(ClusterConfig cluster, Map<String, String> environment) {
        if (!metadataOwners.isEmpty()) return addresses("--metadata-owners", metadataOwners);
        if (!cluster.owners().isEmpty()) return cluster.owners();
        String listed = environment.getOrDefault(OWNERS_VARIABLE, "");
        if (!listed.isBlank()) return addresses(OWNERS_VARIABLE, Arrays.asList(listed.split(",")));
        return cluster.inferredOwners();
    }

    private static List<NodeAddress> addresses(String source, List<String> texts) {
        try {
            return texts.stream().map(NodeAddress::parseHttp).toList();
        } catch (IllegalArgumentException invalid) {
            throw new SettingsException(source + ": " + invalid.getMessage());
        }
    }

    /**
     * Returns the Spring properties for these options and for the HTTP settings in {@code
     * cluster.json}.
     *
     * @param isExplicitlySet tests whether a limit flag was set by a source that overrides {@code
     *     cluster.json}
     */
    Map<String, Object> springProperties(
            ClusterConfig cluster, ServeOptions serve, Predicate<String> isExplicitlySet) {
        var properties = new LinkedHashMap<String, Object>();
        properties.put("lynse.health.interval", Math.round(healthIntervalSecs * 1000) + "ms");
        properties.put("lynse.health.failures", healthFailures);
        properties.put("lynse.health.fast-failover", healthFastFailover);
        properties.put("lynse.health.require-witness", requireWitness);
        if (serve.apiKey() == null && cluster.apiKey() != null) {
            properties.put("lynse.http.api-key", cluster.apiKey());
        }
        if (cluster.jsonLimitMb() != null && !isExplicitlySet.test("--json-limit-mb")) {
            properties.put("lynse.http.json-limit", cluster.jsonLimitMb() + "MB");
        }
        if (cluster.payloadLimitMb() != null && !isExplicitlySet.test("--payload-limit-mb")) {
            properties.put("lynse.http.payload-limit", cluster.payloadLimitMb() + "MB");
        }
        return properties;
    }

    private static Duration millis(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1000));
    }

    private static String advertisedHost(String host) {
        if (host.equals("0.0.0.0") || host.equals("::")) return "127.0.0.1";
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    private static <T> T firstNonNull(@Nullable T explicit, @Nullable T fromFile, T fallback) {
        return explicit != null ? explicit : Objects.requireNonNullElse(fromFile, fallback);
    }
}
