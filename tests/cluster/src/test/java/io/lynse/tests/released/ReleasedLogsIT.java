package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Opens the log streams and the object store of a released single node.
 *
 * <p>The results do not depend on the age of a fixture. Retention is 100 years, and the sweep has
 * no grace period. The node may seal and upload the fixture's open blocks, which changes no query
 * result.
 */
class ReleasedLogsIT {

    @TempDir Path tempDir;

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#STREAM_VERSIONS")
    void streamsOpenAfterAnUpgradeInPlace(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "streams.zip");

        try (Server node = start("node", Map.of())) {
            assertSameData(fixture, node);
            appendEvent(node);
        }
        try (Server restarted = start("node", Map.of())) {
            assertThat(eventCount(restarted)).isEqualTo(recordedEventCount(fixture) + 1);
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#OBJECT_STORE_VERSIONS")
    void remoteBlocksOpenAfterAnUpgradeInPlaceAndSurviveASweep(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "object-store.zip");
        // A stored claim identifies the unpacked directory as a copy, which may not write.
        if (Files.exists(tempDir.resolve("node/node.id.claim"))) {
            Files.createFile(tempDir.resolve("node/node.id.takeover"));
        }

        try (Server node = startWithStore("node", Map.of())) {
            // The second backup supersedes the release's restore point, so the sweep can delete it.
            runBackupCommand(node, "create", Map.of("name", "upgraded"));
            runBackupCommand(node, "sweep", Map.of());
            assertThat(node.metric("lynse_sweep_deleted_objects_total")).isPositive();
            runBackupCommand(node, "verify", Map.of("name", "released"));
            assertSameDataWithRemoteBlocks(fixture, node);
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#OBJECT_STORE_VERSIONS")
    void anEmptyNodeRestoresFromTheBucket(String version) throws IOException {
        Fixture fixture = Fixture.unpack(version, "object-store.zip", tempDir);

        try (Server node = startWithStore("empty", Map.of("lynse.restore.from-bucket", true))) {
            assertSameDataWithRemoteBlocks(fixture.at("restore_point"), node);
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#OBJECT_STORE_VERSIONS")
    void anEmptyNodeRestoresFromTheBackup(String version) throws IOException {
        Fixture fixture = Fixture.unpack(version, "object-store.zip", tempDir);

        try (Server node =
                startWithStore("empty", Map.of("lynse.restore.from-backup", "released"))) {
            assertSameDataWithRemoteBlocks(fixture.at("backup"), node);
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#EVENT_ID_VERSIONS")
    void storedIdsStillPreventRepeatedEvents(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "event-ids.zip");
        byte[] bulk =
                fixture.expected().required("bulk").asString().getBytes(StandardCharsets.UTF_8);

        try (Server node = start("node", Map.of())) {
            assertSameData(fixture, node);

            assertThat(NumberedEvents.statuses(node.api().send("POST", "/_bulk", Map.of(), bulk)))
                    .containsOnly(409);
            assertThat(eventCount(node)).isEqualTo(recordedEventCount(fixture));
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#CONTENT_ID_VERSIONS")
    void storedContentIdsStillPreventRepeatedLokiEntries(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "loki-pushes.zip");
        byte[] push =
                fixture.expected().required("push").toString().getBytes(StandardCharsets.UTF_8);

        try (Server node = start("node", Map.of())) {
            assertSameData(fixture, node);

            Map<String, String> headers = Map.of("Content-Type", "application/json");
            assertThat(node.api().send("POST", "/loki/api/v1/push", headers, push).status())
                    .isEqualTo(204);
            assertThat(eventCount(node)).isEqualTo(recordedEventCount(fixture));
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#INDEX_VERSIONS")
    void wordFiltersAndSeveralGraphsOpen(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "indexes.zip");

        try (Server node = start("node", Map.of())) {
            assertSameData(fixture, node);
            fixture.assertRecovered("node", node);
            appendEvent(node);
            assertThat(eventCount(node)).isEqualTo(recordedEventCount(fixture) + 1);
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#BLOCK_SUMMARY_VERSIONS")
    void blockSummariesStillFindIdsAndCountLabels(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "block-summaries.zip");
        Files.createFile(tempDir.resolve("node/node.id.takeover"));

        try (Server node = startWithStore("node", Map.of())) {
            assertSameDataWithRemoteBlocks(fixture, node);
        }
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#MANY_STREAM_VERSIONS")
    void entriesWithAStreamLimitAreReplayedWithTheirContentIds(String version) throws IOException {
        Fixture fixture = unpackInPlace(version, "many-streams.zip");

        try (Server node = start("node", Map.of())) {
            assertSameData(fixture, node);

            byte[] push =
                    fixture.expected().required("push").toString().getBytes(StandardCharsets.UTF_8);
            Map<String, String> headers = Map.of("Content-Type", "application/json");
            assertThat(node.api().send("POST", "/loki/api/v1/push", headers, push).status())
                    .isEqualTo(204);
            assertSameData(fixture, node);
        }
    }

    private Fixture unpackInPlace(String version, String archive) throws IOException {
        Fixture fixture = Fixture.unpack(version, archive, tempDir);
        // This file records an inode. With it, the node would treat the directory as a copy.
        Files.deleteIfExists(tempDir.resolve("node/node.place"));
        return fixture;
    }

    private Server startWithStore(String directory, Map<String, ?> properties) {
        Map<String, String> store =
                Map.of(
                        "lynse.store.directory",
                        tempDir.resolve("store").toString(),
                        "lynse.store.grace-period",
                        "0s");
        return start(directory, RequestBodies.merge(store, properties));
    }

    private Server start(String directory, Map<String, ?> properties) {
        Server node =
                Server.node(
                        tempDir.resolve(directory),
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        RequestBodies.merge(Map.of("lynse.logs.retention", "36500d"), properties));
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> LynseProcess.isReady(node.api()));
        return node;
    }

    private static void assertSameData(Fixture fixture, Server node) throws IOException {
        assertThat(node.metric("lynse_quarantined")).isZero();
        assertThat(node.metric("lynse_unavailable_collections")).isZero();
        // Counted first, because the repeated writes would replace lost events.
        assertThat(eventCount(node)).isEqualTo(recordedEventCount(fixture));
        fixture.assertSameResponses(node.api(), _ -> true);
    }

    private static void assertSameDataWithRemoteBlocks(Fixture fixture, Server node)
            throws IOException {
        assertSameData(fixture, node);
        assertThat(node.metric("lynse_segment_cache_downloaded_bytes_total")).isPositive();
        // An unreadable summary changes no response.
        assertThat(node.metric("lynse_segment_cache_failures_total")).isZero();
        appendEvent(node);
        assertThat(eventCount(node)).isEqualTo(recordedEventCount(fixture) + 1);
    }

    private static long recordedEventCount(Fixture fixture) {
        return fixture.expected().required("events").asLong();
    }

    private static long eventCount(Server node) throws IOException {
        return node.api()
                .post("/api/v1/query", Map.of("q", "from app, system | stats count"))
                .orFail("count")
                .json()
                .requiredAt("/data/rows/0/0")
                .asLong();
    }

    private static void appendEvent(Server node) throws IOException {
        byte[] line = "written after the upgrade".getBytes(StandardCharsets.UTF_8);
        node.api()
                .send("POST", "/api/v1/ingest/raw", Map.of("X-Index", "app"), line)
                .orFail("ingest");
    }

    private static void runBackupCommand(Server node, String command, Map<String, ?> body)
            throws IOException {
        Map<String, String> job =
                Map.of(
                        "job",
                        node.api().call("/cluster/backup/" + command, body).path("job").asString());
        JsonNode finished =
                await().atMost(Server.TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .until(
                                () -> node.api().call("/cluster/backup/progress", job),
                                state -> !state.path("state").asString().equals("running"));
        assertThat(finished.path("state").asString()).as("%s", finished).isEqualTo("done");
    }
}
