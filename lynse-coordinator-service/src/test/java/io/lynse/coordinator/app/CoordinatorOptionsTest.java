package io.lynse.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.SettingsException;
import io.lynse.config.command.ServeCommand;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Service;
import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.shardclient.NodeAddress;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests the precedence of settings: flag, environment, cluster.json, default. */
class CoordinatorOptionsTest {

    private static final String GROUP = "\"shard_groups\": [{\"primary\": \"http://a:1\"}]";
    private static final ClusterConfig PLAIN = cluster("{" + GROUP + "}");
    private static final ClusterConfig FULL =
            cluster(
                    """
                    {"state_path": "file.json", "api_key": "file-key", "shard_api_key": "file-shard-key", "coordinator_id": "file-id",
                     "coordinator_uri": "http://file:1", "coordinator_lease_secs": 7, "json_limit_mb": 5, "payload_limit_mb": 6,
                     "metadata_owners": "http://file:2", %s}\
                    """
                            .formatted(GROUP));
    private static final Map<String, String> ENVIRONMENT =
            Map.of(
                    "LYNSE_CLUSTER_STATE", "env.json",
                    "LYNSE_SHARD_API_KEY", "env-shard-key",
                    "LYNSE_COORDINATOR_ID", "env-id",
                    "LYNSE_COORDINATOR_URI", "http://env:1",
                    "LYNSE_COORDINATOR_LEASE_SECS", "8",
                    "LYNSE_CLUSTER_METADATA_OWNERS", "http://env:2",
                    "LYNSE_METADATA_WAIT_SECS", "3",
                    "LYNSE_HEALTH_INTERVAL_SECS", "0.25",
                    "LYNSE_HEALTH_FAILURES", "4");

    @Test
    void defaults() {
        CoordinatorSettings settings = parse(PLAIN, Map.of(), "--host=0.0.0.0", "--port=7700");
        assertThat(settings)
                .isEqualTo(
                        new CoordinatorSettings(
                                PLAIN,
                                Path.of("cluster_state.cache.json"),
                                ApiKeys.NONE,
                                "http://127.0.0.1:7700",
                                "http://127.0.0.1:7700",
                                Duration.ofSeconds(5),
                                List.of(NodeAddress.parse("http://a:1")),
                                Duration.ofMinutes(2)));
        assertThat(properties(PLAIN, Map.of()))
                .containsEntry("lynse.health.interval", "1000ms")
                .containsEntry("lynse.health.failures", 3)
                .containsEntry("lynse.health.require-witness", true)
                .containsEntry("lynse.health.fast-failover", true)
                .doesNotContainKeys(
                        "lynse.http.api-key", "lynse.http.json-limit", "lynse.http.payload-limit");
    }

    @Test
    void theFileComesBeforeDefaults() {
        assertThat(parse(FULL, Map.of()))
                .isEqualTo(
                        new CoordinatorSettings(
                                FULL,
                                Path.of("file.json"),
                                ApiKeys.of("file-shard-key"),
                                "file-id",
                                "http://file:1",
                                Duration.ofSeconds(7),
                                List.of(NodeAddress.parse("http://file:2")),
                                Duration.ofMinutes(2)));
        assertThat(properties(FULL, Map.of()))
                .containsEntry("lynse.http.api-key", "file-key")
                .containsEntry("lynse.http.json-limit", "5MB")
                .containsEntry("lynse.http.payload-limit", "6MB");
    }

    @Test
    void theEnvironmentComesBeforeTheFileExceptForOwners() {
        assertThat(parse(FULL, ENVIRONMENT))
                .isEqualTo(
                        new CoordinatorSettings(
                                FULL,
                                Path.of("env.json"),
                                ApiKeys.of("env-shard-key"),
                                "env-id",
                                "http://env:1",
                                Duration.ofSeconds(8),
                                List.of(NodeAddress.parse("http://file:2")),
                                Duration.ofSeconds(3)));
        assertThat(parse(PLAIN, ENVIRONMENT).owners())
                .containsExactly(NodeAddress.parse("http://env:2"));
        assertThat(properties(FULL, ENVIRONMENT))
                .containsEntry("lynse.health.interval", "250ms")
                .containsEntry("lynse.health.failures", 4);
    }

    @Test
    void theFlagComesFirst() {
        CoordinatorSettings settings =
                parse(
                        FULL,
                        ENVIRONMENT,
                        "--cluster-state",
                        "flag.json",
                        "--shard-api-key=flag-shard-key",
                        "--coordinator-id",
                        "flag-id",
                        "--coordinator-uri=http://flag:1",
                        "--coordinator-lease-secs",
                        "9",
                        "--metadata-owners",
                        "http://o:1,http://o:2,http://o:3",
                        "--metadata-wait-secs=0.5");
        assertThat(settings)
                .isEqualTo(
                        new CoordinatorSettings(
                                FULL,
                                Path.of("flag.json"),
                                ApiKeys.of("flag-shard-key"),
                                "flag-id",
                                "http://flag:1",
                                Duration.ofSeconds(9),
                                List.of(
                                        NodeAddress.parse("http://o:1"),
                                        NodeAddress.parse("http://o:2"),
                                        NodeAddress.parse("http://o:3")),
                                Duration.ofMillis(500)));
        assertThat(properties(FULL, Map.of(), "--api-key", "flag-key"))
                .doesNotContainKey("lynse.http.api-key");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--health-interval-secs=0",
                "--health-failures=0",
                "--coordinator-lease-secs=-1",
                "--metadata-wait-secs=0",
                "--metadata-owners=http://a:1,http://b:1",
                "--metadata-owners=nonsense",
                "--metadata-owners=https://a:1",
                "--coordinator-uri=host:7637"
            })
    void rejectsInvalidValues(String flag) {
        assertThatThrownBy(() -> parse(PLAIN, Map.of(), flag))
                .isInstanceOf(SettingsException.class);
    }

    @Test
    void acceptsAdditionalShardKeysDuringRotation() {
        assertThat(
                        parse(
                                        PLAIN,
                                        Map.of(
                                                "LYNSE_SHARD_API_KEY",
                                                "old",
                                                "LYNSE_ACCEPTED_SHARD_API_KEYS",
                                                "new,next"))
                                .shardKeys())
                .isEqualTo(new ApiKeys("old", List.of("new", "next")));
        assertThatThrownBy(() -> parse(PLAIN, Map.of(), "--accepted-shard-api-keys=new"))
                .hasMessageContaining("--accepted-shard-api-keys needs --shard-api-key");
    }

    @Test
    void aKeysFileNeedsBothClusterKeys(@TempDir Path keys) throws IOException {
        String file =
                "--api-keys-file="
                        + Files.writeString(keys.resolve("keys"), "app read 0123456789abcdef");
        assertThatThrownBy(() -> parse(PLAIN, Map.of(), file, "--api-key=a"))
                .hasMessageContaining("also needs --api-key and --shard-api-key");
        assertThatThrownBy(() -> parse(PLAIN, Map.of(), file, "--shard-api-key=s"))
                .hasMessageContaining("also needs --api-key and --shard-api-key");
        assertThat(parse(PLAIN, Map.of(), file, "--api-key=a", "--shard-api-key=s").shardKeys())
                .isEqualTo(ApiKeys.of("s"));
    }

    @Test
    void allowsHttpsUriWithoutACertificate() {
        assertThat(parse(PLAIN, Map.of(), "--coordinator-uri=https://proxy").coordinatorUri())
                .isEqualTo("https://proxy");
    }

    @Test
    void rejectsTwoOwnersWithAReason() {
        assertThatThrownBy(() -> parse(PLAIN, Map.of(), "--metadata-owners=http://a:1,http://b:1"))
                .hasMessageContaining("a quorum would need both");
    }

    @Test
    void withoutAConfigTheOwnersAreEnough() {
        assertThat(withoutFlags(Map.of("LYNSE_CLUSTER_METADATA_OWNERS", "http://a:1")).cluster())
                .isEqualTo(ClusterConfig.NONE);
        assertThat(parse(ClusterConfig.NONE, Map.of(), "--metadata-owners=http://a:1").owners())
                .containsExactly(NodeAddress.parse("http://a:1"));
    }

    @Test
    void ownersMustNotBeHosts() {
        assertThatThrownBy(() ->
                        parse(ClusterConfig.NONE, Map.of(), "--metadata-owners=grpc://a:9400"))
                .hasMessageContaining(NodeAddress.EXPECTED);
    }

    @Test
    void aConfigOrOwnersAreRequired() {
        assertThatThrownBy(() -> withoutFlags(Map.of()).cluster())
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("--cluster-config")
                .hasMessageContaining("LYNSE_CLUSTER_CONFIG")
                .hasMessageContaining("--metadata-owners");
    }

    @Command(name = "test")
    private static final class Parsed implements Runnable {
        @Mixin private final ServeOptions serve = new ServeOptions(Service.COORDINATOR);

        @Override
        public void run() {}
    }

    private static CoordinatorOptions withoutFlags(Map<String, String> environment) {
        return new CoordinatorOptions(new ServeOptions(Service.COORDINATOR), environment);
    }

    private static CoordinatorSettings parse(
            ClusterConfig cluster, Map<String, String> environment, String... args) {
        return new CoordinatorOptions(parsed(environment, args), environment).settings(cluster);
    }

    /** Returns the health settings, and the properties that cluster.json supplies. */
    private static Map<String, Object> properties(
            ClusterConfig cluster, Map<String, String> environment, String... args) {
        ServeOptions serve = parsed(environment, args);
        var properties = new HashMap<>(serve.springProperties());
        properties.keySet().removeIf(name -> !name.startsWith("lynse.health."));
        properties.putAll(new CoordinatorOptions(serve, environment).springProperties(cluster));
        return properties;
    }

    private static ServeOptions parsed(Map<String, String> environment, String... args) {
        var command = new Parsed();
        int code = ServeCommand.run(command, command.serve, List.of(args), environment);
        if (code == CommandLine.ExitCode.USAGE) throw new SettingsException("usage error");
        assertThat(code).isZero();
        return command.serve;
    }

    private static ClusterConfig cluster(String json) {
        return ClusterConfigFile.parse(Path.of("cluster.json"), json);
    }
}
