package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.StateFile;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.version.FormatLevel;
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

/** Opens released equal nodes whose upgrade was finalized. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address other than 127.0.0.1")
class ReleasedFinalizedClusterIT {
    private static final int LOCK_PORT = 8600;
    private static final String CACHE = "node-1/cluster_state.cache.json";

    @TempDir Path tempDir;

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#FINALIZED_CLUSTER_VERSIONS")
    void dropRecordsAndTheStartOfLabelRoutingAreKept(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "finalized-cluster.zip");
        Path cache = tempDir.resolve(CACHE);
        assertCached(cache, fixture.expected());
        // The node must write the same values again, from Raft.
        Files.delete(cache);

        try (ServerSocket _ = fixture.lock(LOCK_PORT);
                Server node = start(fixture)) {
            awaitPrimaries(node, 2);
            fixture.assertSameResponses(node.api(), _ -> true);
            await().atMost(Server.TIMEOUT).until(() -> Files.exists(cache));
        }
        assertCached(cache, fixture.expected());
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#LONG_SLICE_VERSIONS")
    void retriesFromBothSidesOfTheStartOfLongSlicesAreRecognized(String version)
            throws IOException {
        assertRetriesAreRecognized(unpackInPlace(version, "long-slices.zip"));
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#GROWING_GROUP_VERSIONS")
    void retriesFromBothSidesOfEachAddedGroupAreRecognized(String version) throws IOException {
        assertRetriesAreRecognized(unpackInPlace(version, "growing-groups.zip"));
    }

    private void assertRetriesAreRecognized(Fixture fixture) throws IOException {
        // The node must read the start from Raft.
        Files.delete(tempDir.resolve(CACHE));

        try (ServerSocket _ = fixture.lock(LOCK_PORT);
                Server node = start(fixture)) {
            awaitPrimaries(node, 3);
            fixture.assertSameResponses(node.api(), _ -> true);
            for (JsonNode push : fixture.expected().required("pushes"))
                assertThat(node.api().postJson("/loki/api/v1/push", push.toString()).status())
                        .isEqualTo(204);
            fixture.assertSameResponses(node.api(), _ -> true);
        }
    }

    private Fixture unpackInPlace(String version, String archive) throws IOException {
        Fixture fixture = Fixture.unpack(version, archive, tempDir);
        // An upgrade in place: see ReleasedNodeIT.
        try (var paths = Files.walk(tempDir.resolve("node-1"))) {
            for (Path path : paths.filter(each -> each.endsWith("node.place")).toList())
                Files.delete(path);
        }
        return fixture;
    }

    private Server start(Fixture fixture) throws IOException {
        return Server.equalNode(
                tempDir.resolve("node-1.yaml"),
                tempDir.resolve("node-1"),
                fixture.expected().required("host").asString(),
                fixture.expected().required("port").asInt());
    }

    private static void awaitPrimaries(Server node, int groups) {
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(node.api().clusterInfo().findValuesAsString("leads"))
                                .hasSize(groups)
                                .containsOnly("true"));
    }

    private static void assertCached(Path cache, JsonNode expected) throws IOException {
        try (StateFile file = StateFile.open(cache)) {
            ClusterImage image = ((StateFile.Content.Image) file.read()).image();
            assertThat(image.formatLevel()).isEqualTo(FormatLevel.LOG_LAYOUT.number());
            assertThat(image.labelRoutingFromMillis())
                    .isPositive()
                    .isEqualTo(expected.required("label_routing_from_millis").asLong());
            assertThat(image.drops().ids())
                    .map(id -> id.value())
                    .isEqualTo(
                            expected.required("dropped_ids")
                                    .valueStream()
                                    .map(JsonNode::asLong)
                                    .toList());
        }
    }
}
