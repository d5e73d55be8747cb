package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.StateFile;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Opens a released equal node with three collections. The resharding of {@code finished} has ended,
 * {@code switched} still has its source, and the node was killed while {@code sealed} was sealed.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address other than 127.0.0.1")
class ReleasedReshardingIT {
    private static final int LOCK_PORT = 8600;

    @TempDir Path tempDir;

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#RESHARDING_VERSIONS")
    void theReshardingsContinue(String version) throws IOException {
        Fixture fixture = Fixture.unpack(version, "resharding.zip", tempDir);
        Path directory = tempDir.resolve("node-1");
        // An upgrade in place: see ReleasedNodeIT.
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.filter(each -> each.endsWith("node.place")).toList())
                Files.delete(path);
        }
        Path cache = directory.resolve("cluster_state.cache.json");
        assertCached(cache);
        // The node must get the reshardings from Raft.
        Files.delete(cache);

        try (ServerSocket _ = fixture.lock(LOCK_PORT);
                Server node =
                        Server.equalNode(
                                tempDir.resolve("node-1.yaml"),
                                directory,
                                fixture.expected().required("host").asString(),
                                fixture.expected().required("port").asInt())) {
            Api api = node.api();
            awaitGracePeriodOf(api, "sealed", "switched");
            assertThat(api.clusterInfo().at("/topology/replication_factor").asInt()).isOne();
            fixture.assertSameResponses(api, _ -> true);

            for (String name : List.of("sealed", "switched"))
                api.call("/cluster/reshard/finish", names(name));
            awaitGracePeriodOf(api);
            for (String name : List.of("finished", "sealed", "switched"))
                assertAcceptsWrites(api, name);
            assertThat(api.get("/api/v1/collections").json().at("/data/collections"))
                    .hasSize(3)
                    .allSatisfy(collection -> assertThat(collection.required("groups")).hasSize(2));
        }
    }

    private static void assertCached(Path cache) throws IOException {
        try (StateFile file = StateFile.open(cache)) {
            ClusterImage image = ((StateFile.Content.Image) file.read()).image();
            assertThat(image.formatLevel()).isEqualTo(FormatLevel.RESHARDING.number());
            assertThat(Objects.requireNonNull(image.logSettings()).slicedFromMillis()).isPositive();
            assertThat(
                            image.collections().values().stream()
                                    .filter(each -> each.resharding() != null)
                                    .map(each -> each.requireResharding().phase()))
                    .containsExactlyInAnyOrder(Phase.SEALING, Phase.UPLOADED);
        }
    }

    /** Waits until the reshardings of these collections, and no others, wait for their end. */
    private static void awaitGracePeriodOf(Api api, String... collections) {
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> {
                    JsonNode list =
                            api.get("/cluster/reshard")
                                    .orFail("/cluster/reshard")
                                    .params()
                                    .required("reshardings");
                    assertThat(list.findValuesAsString("collection_name"))
                            .containsExactlyInAnyOrder(collections);
                    assertThat(list.findValuesAsString("stage")).allMatch("grace_period"::equals);
                    assertThat(api.clusterInfo().findValuesAsString("leads"))
                            .containsExactly("true", "true");
                });
    }

    private static void assertAcceptsWrites(Api api, String name) throws IOException {
        int before = api.call("/count", names(name)).required("count").asInt();
        List<Integer> ids = List.of(101, 102, 103, 104, 105, 106);
        api.call(
                "/add",
                RequestBodies.merge(
                        names(name),
                        Map.of(
                                "ids",
                                ids,
                                "vectors",
                                Collections.nCopies(ids.size(), new float[8]))));
        assertThat(api.call("/count", names(name)).required("count").asInt())
                .isEqualTo(before + ids.size());
    }

    private static Map<String, String> names(String collection) {
        return Map.of("database_name", "released", "collection_name", collection);
    }
}
