package io.lynse.config.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.config.SettingsException;
import io.lynse.config.settings.ClusterBlock;
import io.lynse.model.cluster.HostRole;
import io.lynse.text.Quantities;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

class NodeConfigTest {

    private static final Path HOME = Path.of("/home/ann");
    private static final String GUIDE =
            """
            listen: "0.0.0.0:3100"
            data_dir: "/var/lib/lynxdb"
            retention: "30d"
            log_level: "info"
            cluster:
              node_id: "node-1"
              roles: [meta, ingest, query]
              seeds:
                - "node-1.example.com:9400"
                - "node-2.example.com:9400"
                - "node-3.example.com:9400"
            storage:
              s3_bucket: "my-lynxdb-logs"
              s3_region: "us-east-1"
              compression: "lz4"
              flush_threshold: "512mb"
              cache_max_bytes: "4gb"
              segment_cache_size: "10gb"
            query:
              max_concurrent: 20
            """;

    static final List<Arguments> INVALID =
            List.of(
                    arguments(
                            GUIDE.replace("ingest,", "injest,"),
                            "line 7: cluster.roles",
                            "did you mean 'ingest'"),
                    arguments(
                            GUIDE.replace("node_id", "nodeid"),
                            "line 6: unknown key 'cluster.nodeid'",
                            "did you mean 'cluster.node_id'"),
                    arguments(GUIDE.replace("\"node-1\"", "\"a b\""), "cluster.node_id", "letters"),
                    arguments(
                            GUIDE.replace("[meta, ingest, query]", "[]"),
                            "cluster.roles is missing",
                            "[meta, ingest, query]"),
                    arguments("cluster:\n", "cluster.node_id is missing", "node-1"),
                    arguments(
                            "cluster: {node_id: a, roles: meta}",
                            "cluster.seeds is missing",
                            "node-1:9400"),
                    arguments(
                            GUIDE.replace("node-2.example", "http://node-2"),
                            "cluster.seeds",
                            "HOST:PORT"),
                    arguments(GUIDE.replace(":9400", ":94000"), "cluster.seeds", "65535"),
                    arguments(GUIDE.replace("node-2.", "NODE-1."), "cluster.seeds", "twice"),
                    arguments("cluster:\n  seeds:\n    - a: 9400", "cluster.seeds", "quotes"),
                    arguments(
                            GUIDE + "listen: \":1\"", "line 21: duplicate key 'listen'", "line 1;"),
                    arguments(
                            "cluster: {zone: a, zone: b}",
                            "duplicate key 'cluster.zone'",
                            "remove"),
                    arguments("listen: localhost", "listen", "HOST:PORT"),
                    arguments("listen: [a, b]", "listen", "single value"),
                    arguments("cluster: true", "cluster", "key: value"),
                    arguments("[server]\nport = 1", "line 2", "invalid YAML"),
                    arguments("cluster:\n\tnode_id: a", "line 2", "spaces"),
                    arguments("listen: !!java.io.File x", "line 1", "invalid YAML"),
                    arguments("retention: 30", "retention", "30d"),
                    arguments(
                            "storage: {flush_threshold: big}", "storage.flush_threshold", "512mb"),
                    arguments(
                            "storage: {cache_max_bytes: 9999999999tb}",
                            "storage.cache_max_bytes",
                            "below"),
                    arguments("query: {max_concurrent: 0}", "query.max_concurrent", "from 1"));

    @Test
    void guideFileLoadsWithoutWarnings() {
        NodeConfig config = parse(GUIDE, Map.of());
        var flags = new HashMap<>(config.flagDefaults());
        assertThat(flags.remove("storage_s3_bucket")).isEqualTo("my-lynxdb-logs");
        assertThat(flags.remove("storage_s3_region")).isEqualTo("us-east-1");
        assertThat(flags.remove("storage_segment_cache_size")).isEqualTo("10gb");
        assertThat(flags)
                .isEqualTo(
                        Map.of(
                                "host",
                                "0.0.0.0",
                                "port",
                                "3100",
                                "data_dir",
                                "/var/lib/lynxdb",
                                "log_level",
                                "info",
                                "retention",
                                "30d",
                                "storage_compression",
                                "lz4",
                                "storage_flush_threshold",
                                "512mb",
                                "storage_cache_max_bytes",
                                "4gb",
                                "query_max_concurrent",
                                "20"));
        var seeds =
                List.of(
                        "node-1.example.com:9400",
                        "node-2.example.com:9400",
                        "node-3.example.com:9400");
        assertThat(config.cluster())
                .isEqualTo(
                        new ClusterBlock(
                                "node-1",
                                Set.of(HostRole.values()),
                                seeds,
                                9400,
                                null,
                                "",
                                null,
                                3));
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkAndCrlfAreAccepted(String charset, @TempDir Path directory)
            throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("config.yaml"),
                        "\uFEFF" + GUIDE.replace("\n", "\r\n"),
                        Charset.forName(charset));
        assertThat(NodeConfig.read(file, List.of(), Map.of(), HOME))
                .isEqualTo(parse(GUIDE, Map.of()));
    }

    @Test
    void withoutFileTheNodeIsSingleAndLocal() {
        var flags =
                Map.of(
                        "host",
                        "localhost",
                        "port",
                        "3100",
                        "data_dir",
                        "/home/ann/.local/share/lynse");
        assertThat(NodeConfig.read(null, List.of(), Map.of(), HOME))
                .isEqualTo(new NodeConfig(flags, null, List.of(), List.of()));
    }

    @Test
    void environmentOverridesTheFile() {
        NodeConfig config =
                parse(
                        GUIDE,
                        Map.of(
                                "LYNSE_CLUSTER_NODE_ID",
                                "a",
                                "LYNXDB_CLUSTER_NODE_ID",
                                "b",
                                "LYNXDB_CLUSTER_SEEDS",
                                "x, [::1]:9401",
                                "LYNXDB_CLUSTER_GRPC_PORT",
                                "9401",
                                "LYNSE_CLUSTER_ADVERTISE",
                                "y",
                                "LYNXDB_LISTEN",
                                ":80"));
        assertThat(config.cluster())
                .isEqualTo(
                        new ClusterBlock(
                                "a",
                                Set.of(HostRole.values()),
                                List.of("x:9400", "[::1]:9401"),
                                9401,
                                "y:9401",
                                "",
                                null,
                                3));
        assertThat(config.flagDefaults()).containsEntry("port", "80");
    }

    @Test
    void anExplicitNumberOfGroupsIsKept() {
        NodeConfig config = parse(GUIDE, Map.of("LYNXDB_CLUSTER_GROUPS", "12"));

        assertThat(config.cluster()).extracting("groups").isEqualTo(12);
    }

    @Test
    void invalidVariableIsNamed() {
        assertThatThrownBy(() -> parse(GUIDE, Map.of("LYNXDB_CLUSTER_GROUPS", "0")))
                .hasMessageContaining("LYNXDB_CLUSTER_GROUPS");
    }

    @Test
    void valuesKeepTheirSpelling() {
        ClusterBlock cluster =
                Objects.requireNonNull(
                        parse("cluster: {node_id: 010, zone: no, roles: meta, seeds: a}", Map.of())
                                .cluster());
        assertThat(List.of(cluster.nodeId(), cluster.zone())).containsExactly("010", "no");
    }

    @ParameterizedTest(name = "{1}: {2}")
    @FieldSource("INVALID")
    void invalidInputGivesOneLineWithKeyAndFix(String yaml, String key, String fix) {
        assertThatThrownBy(() -> parse(yaml, Map.of()))
                .isInstanceOf(SettingsException.class)
                .message()
                .contains(key, fix)
                .hasLineCount(1);
    }

    @Test
    void syntaxErrorDoesNotQuoteSecrets() {
        assertThatThrownBy(() -> parse("api_key: \"hunter2", Map.of()))
                .isInstanceOf(SettingsException.class)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource({"512mb, 536870912", "4GB, 4294967296", "1.5 KiB, 1536", "100, 100"})
    void sizesArePowersOf1024(String text, long bytes) {
        assertThat(Quantities.bytes(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"5s, PT5S", "30d, P30D", "1h30m, PT90M", "250ms, PT0.25S"})
    void durationsHaveUnits(String text, Duration duration) {
        assertThat(Quantities.duration(text)).isEqualTo(duration);
    }

    private static NodeConfig parse(String yaml, Map<String, String> environment) {
        return NodeConfig.parse("config.yaml", yaml, List.of(), environment, HOME);
    }
}
