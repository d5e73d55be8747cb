package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.StateFile;
import io.lynse.model.logs.LogSettings;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Opens released nodes with recorded log settings, and gives them no retention. In the state {@code
 * stopped}, the settings are in the catalog or a Raft snapshot. In {@code killed}, the log has
 * later ones. The stored retention clock keeps the events, however old the fixture is.
 */
class ReleasedLogSettingsIT {
    private static final int LOCK_PORT = 8600;
    private static final List<String> STATES = List.of("stopped", "killed");

    @TempDir Path tempDir;

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#LOG_SETTINGS_VERSIONS")
    void aStandaloneNodeKeepsItsRetention(String version) throws IOException {
        Fixture fixture = unpackInPlace(version);
        for (String state : STATES) {
            try (Server node = Server.node(tempDir.resolve(state).resolve("node"))) {
                assertKept(fixture, state, node);
            }
        }
    }

    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address other than 127.0.0.1")
    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#LOG_SETTINGS_VERSIONS")
    void aClusterKeepsItsRetentionAndPartitionCount(String version) throws IOException {
        Fixture fixture = unpackInPlace(version);
        JsonNode expected = fixture.expected();
        int partitionCount = expected.required("partition_count").asInt();
        for (String state : STATES) {
            Path directory = tempDir.resolve(state).resolve("node-1");
            Path cache = directory.resolve("cluster_state.cache.json");
            try (StateFile file = StateFile.open(cache)) {
                assertThat(((StateFile.Content.Image) file.read()).image().logSettings())
                        .extracting(LogSettings::partitionCount)
                        .isEqualTo(partitionCount);
            }
            // The node must get the settings from Raft.
            Files.delete(cache);
            try (ServerSocket _ = fixture.lock(LOCK_PORT);
                    Server node =
                            Server.equalNode(
                                    tempDir.resolve("node-1.yaml"),
                                    directory,
                                    expected.required("host").asString(),
                                    expected.required("port").asInt())) {
                assertKept(fixture, state, node);
                assertThat(settings(node).path("partition_count").asInt())
                        .isEqualTo(partitionCount);
            }
        }
    }

    private Fixture unpackInPlace(String version) throws IOException {
        Fixture fixture = Fixture.unpack(version, "log-settings.zip", tempDir);
        // An upgrade in place: see ReleasedNodeIT.
        try (var paths = Files.walk(tempDir)) {
            for (Path path : paths.filter(each -> each.endsWith("node.place")).toList())
                Files.delete(path);
        }
        return fixture;
    }

    private static void assertKept(Fixture fixture, String state, Server node) {
        JsonNode expected = fixture.expected();
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    assertThat(settings(node).path("retention"))
                            .isEqualTo(expected.required("retention").required(state));
                    assertThat(eventCount(node)).isEqualTo(expected.required("events").asLong());
                });
    }

    private static JsonNode settings(Server node) throws IOException {
        return node.api().get("/api/v1/cluster/retention").orFail("retention").json().path("data");
    }

    private static long eventCount(Server node) throws IOException {
        return node.api()
                .post("/api/v1/query", Map.of("q", "from app | stats count"))
                .orFail("count")
                .json()
                .requiredAt("/data/rows/0/0")
                .asLong();
    }
}
