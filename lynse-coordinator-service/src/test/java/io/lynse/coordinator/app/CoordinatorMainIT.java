package io.lynse.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.metadata.StateFile;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Tests that a failed startup prints a one-line reason and returns the right exit code. */
class CoordinatorMainIT {

    @TempDir private Path directory;

    private Path config;
    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream errorOutput = new ByteArrayOutputStream();

    @BeforeEach
    void capture() throws IOException {
        config = directory.resolve("cluster.json");
        Files.writeString(config, "{\"shard_groups\": [{\"primary\": \"http://127.0.0.1:1\"}]}");
        System.setErr(new PrintStream(errorOutput, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void release() {
        System.setErr(standardError);
    }

    @Test
    void failsWithoutAConfig() {
        assertThat(run()).isEqualTo(2);
        assertThat(stderr()).startsWith("lynse serve: a coordinator needs --cluster-config FILE");
    }

    @Test
    void failsWithoutAConfigIfOwnersAreUnreachable() {
        Path state = directory.resolve("state.json");
        assertThat(
                        run(
                                "--metadata-owners",
                                "http://127.0.0.1:1",
                                "--cluster-state",
                                state.toString(),
                                "--port=0",
                                "--metadata-wait-secs=0.5"))
                .isOne();
        assertThat(stderr())
                .startsWith("lynse serve: no cluster was found")
                .contains("http://127.0.0.1:1 ", "correct --metadata-owners")
                .hasLineCount(1);
        assertThat(state).doesNotExist();
    }

    @Test
    void failsIfTheConfigIsMissing() {
        assertThat(run("--cluster-config", directory.resolve("none.json").toString())).isEqualTo(2);
        assertThat(stderr())
                .startsWith(
                        "lynse serve: cluster config "
                                + directory.resolve("none.json")
                                + " does not exist");
    }

    @Test
    void suggestsACorrectionForAMisspelledKey() throws IOException {
        Files.writeString(config, "{\"shard_group\": [{\"primary\": \"http://127.0.0.1:1\"}]}");
        assertThat(run("--cluster-config", config.toString())).isEqualTo(2);
        assertThat(stderr())
                .startsWith("lynse: warning: ")
                .contains("'shard_group'", "did you mean 'shard_groups'");
    }

    @Test
    void failsIfTheConfigIsMalformed() throws IOException {
        Files.writeString(config, "{\"shard_groups\": [\n{");
        assertThat(run("--cluster-config", config.toString())).isEqualTo(2);
        assertThat(stderr())
                .startsWith("lynse serve: cluster config " + config + ", line 2")
                .contains("expected an object like");
    }

    @Test
    void failsOnAnUnknownFlag() {
        assertThat(run("--cluster-confg", config.toString())).isEqualTo(2);
        assertThat(stderr()).contains("--cluster-confg");
    }

    @Test
    void failsIfTheCacheIsCorruptAndOwnersAreUnreachable() throws IOException {
        Path state = directory.resolve("state.json");
        Files.writeString(state, "{\"format\": \"lynsedb-cl");
        assertThat(
                        run(
                                "--cluster-config",
                                config.toString(),
                                "--cluster-state",
                                state.toString(),
                                "--port=0",
                                "--metadata-wait-secs=0.5"))
                .isOne();
        assertThat(stderr())
                .startsWith(
                        "lynse serve: the cluster state " + state + " is corrupt (line 1: not JSON")
                .contains("http://127.0.0.1:1 ")
                .hasLineCount(1);
        assertThat(Files.readString(state)).isEqualTo("{\"format\": \"lynsedb-cl");
    }

    @Test
    void failsToFormAClusterIfANodeIsUnreachable() {
        Path state = directory.resolve("state.json");
        assertThat(
                        run(
                                "--cluster-config",
                                config.toString(),
                                "--cluster-state",
                                state.toString(),
                                "--port=0",
                                "--metadata-wait-secs=0.5"))
                .isOne();
        assertThat(stderr())
                .startsWith("lynse serve: a new cluster cannot be formed")
                .contains("http://127.0.0.1:1 ")
                .hasLineCount(1);
        assertThat(state).doesNotExist();
    }

    @Test
    void metadataRecoveryRequiresConfirmation() {
        Path state = directory.resolve("state.json");
        String[] recover = {
            "metadata",
            "recover",
            "--from-cache",
            "--cluster-config",
            config.toString(),
            "--cluster-state",
            state.toString()
        };
        assertThat(run("metadata", "recover", "--cluster-config", config.toString())).isEqualTo(2);
        assertThat(stderr()).contains("--from-cache");
        errorOutput.reset();
        assertThat(run(recover)).isOne();
        assertThat(stderr()).contains("there is no cache at " + state);
        try (var cache = StateFile.open(state)) {
            cache.write(ClusterConfigFile.read(config).firstImage("cluster-7"));
            errorOutput.reset();
            assertThat(run(recover)).as("the coordinator that owns the cache is running").isOne();
            assertThat(stderr()).contains("is in use by another coordinator");
        }
        errorOutput.reset();
        assertThat(run(recover)).isEqualTo(2);
        assertThat(stderr()).contains("add --confirm-cluster cluster-7");
        errorOutput.reset();
        String[] confirmed = Arrays.copyOf(recover, recover.length + 2);
        confirmed[recover.length] = "--confirm-cluster";
        confirmed[recover.length + 1] = "cluster-7";
        assertThat(run(confirmed)).isOne();
        assertThat(stderr())
                .contains(
                        "cannot recover the metadata of cluster cluster-7: http://127.0.0.1:1 did"
                                + " not respond")
                .doesNotContain("\tat ");
    }

    /** The cached metadata lets startup proceed until the port is bound. */
    @Test
    void failsIfThePortIsInUse() throws IOException {
        try (var state = StateFile.open(directory.resolve("state.json"))) {
            state.write(ClusterConfigFile.read(config).firstImage("cluster"));
        }
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(
                            run(
                                    "--cluster-config",
                                    config.toString(),
                                    "--cluster-state",
                                    directory.resolve("state.json").toString(),
                                    "--port=" + taken.getLocalPort()))
                    .isOne();
            assertThat(stderr())
                    .startsWith("lynse serve: port " + taken.getLocalPort() + " (HTTP) is in use")
                    .hasLineCount(1);
        }
    }

    private int run(String... args) {
        return CoordinatorMain.run(List.of(args), Map.of());
    }

    private String stderr() {
        return errorOutput.toString(StandardCharsets.UTF_8).strip();
    }
}
