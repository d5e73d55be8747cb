package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.StateFile;
import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Opens released nodes with dropped streams, deleted events, retention rules, saved queries and
 * lookup tables. In the state {@code stopped}, checkpoints and Raft snapshots have everything. In
 * the other states, the last change is only in the log. Every retention exceeds 90 years.
 */
class ReleasedLogLifecycleIT {
    private static final int LOCK_PORT = 8600;

    @TempDir Path tempDir;

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#LOG_LIFECYCLE_VERSIONS")
    void aStandaloneNodeOpensItsCheckpoint(String version) throws IOException {
        verifyStandalone(unpackInPlace(version, "lifecycle-node.zip"), "stopped");
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#LOG_LIFECYCLE_VERSIONS")
    void aStandaloneNodeReplaysItsLog(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "lifecycle-node.zip");
        for (String state : List.of("rules-and-objects", "dropped", "deleted", "rewritten"))
            verifyStandalone(fixture, state);
    }

    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address other than 127.0.0.1")
    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#LOG_LIFECYCLE_VERSIONS")
    void aClusterOpensFromItsDirectory(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "lifecycle-cluster.zip");
        for (String state : List.of("rules-and-objects", "dropped", "stopped")) {
            Path directory = tempDir.resolve(state).resolve("node-1");
            Path cache = directory.resolve("cluster_state.cache.json");
            try (StateFile file = StateFile.open(cache)) {
                var image = ((StateFile.Content.Image) file.read()).image();
                assertThat(image.formatLevel()).isEqualTo(FormatLevel.LOG_LIFECYCLE.number());
                assertThat(image.logSettings())
                        .extracting(each -> each.rules().size())
                        .isEqualTo(2);
            }
            // The node must get the rules from Raft.
            Files.delete(cache);
            try (ServerSocket _ = fixture.lock(LOCK_PORT);
                    Server node =
                            Server.equalNode(
                                    tempDir.resolve("node-1.yaml"),
                                    directory,
                                    fixture.expected().required("host").asString(),
                                    fixture.expected().required("port").asInt())) {
                // The shard groups start after the HTTP port.
                await().atMost(Server.TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> fixture.at(state).assertSameResponses(node.api(), _ -> true));
                verifyWrites(fixture, state, node.api());
            }
        }
    }

    private Fixture unpackInPlace(String version, String archive) throws IOException {
        Fixture fixture = Fixture.unpack(version, archive, tempDir);
        // An upgrade in place: see ReleasedNodeIT.
        try (var paths = Files.walk(tempDir)) {
            for (Path path : paths.filter(each -> each.endsWith("node.place")).toList())
                Files.delete(path);
        }
        return fixture;
    }

    private void verifyStandalone(Fixture fixture, String state) throws IOException {
        Path root = tempDir.resolve(state);
        try (Server node =
                Server.node(
                        root.resolve("node"),
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.store.directory", root.resolve("store").toString()))) {
            await().atMost(Server.TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> LynseProcess.isReady(node.api()));
            assertThat(node.metric("lynse_quarantined")).as(state).isZero();
            assertThat(node.metric("lynse_unavailable_collections")).as(state).isZero();
            fixture.at(state).assertSameResponses(node.api(), _ -> true);
            verifyWrites(fixture, state, node.api());
        }
    }

    private static void verifyWrites(Fixture fixture, String state, Api api) throws IOException {
        // Only the ids of a dropped stream are accepted again.
        byte[] bulk =
                fixture.expected().required("bulk").asString().getBytes(StandardCharsets.UTF_8);
        JsonNode statuses = fixture.at(state).expected().required("bulk_statuses");
        assertThat(NumberedEvents.statuses(api.send("POST", "/_bulk", Map.of(), bulk)))
                .as(state)
                .isEqualTo(statuses.valueStream().map(JsonNode::asInt).toList());

        rows(api, "| inputlookup teams | outputlookup append=true teams");
        assertThat(rows(api, "| inputlookup teams").size()).as(state).isEqualTo(6);

        long before = rows(api, "from app | stats count").requiredAt("/0/0").asLong();
        long deleted = rows(api, "from app finished | delete").requiredAt("/0/1").asLong();
        assertThat(deleted).as(state).isBetween(1L, before - 1);
        assertThat(rows(api, "from app | stats count").requiredAt("/0/0").asLong())
                .as(state)
                .isEqualTo(before - deleted);
    }

    private static JsonNode rows(Api api, String query) throws IOException {
        return api.post("/api/v1/query", Map.of("q", query))
                .orFail(query)
                .json()
                .requiredAt("/data/rows");
    }
}
