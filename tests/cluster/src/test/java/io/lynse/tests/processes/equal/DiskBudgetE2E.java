package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Nodes on small file systems, which neither new replicas nor the segment cache may fill. */
class DiskBudgetE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /**
     * The members shrink for some seconds after a checkpoint, and a busy node measures them only
     * every 30 s.
     */
    private static final Duration SIZES_SETTLE_TIME = Duration.ofSeconds(35);

    private static final long MIB = 1 << 20;
    private static final long SOFT_BYTES = 12 * MIB;
    private static final long RESERVE_BYTES = 64 * MIB;
    private static final Map<String, String> WATERMARKS =
            Map.of("LYNSE_DISK_SOFT_FREE", "12MB", "LYNSE_DISK_HARD_FREE", "10MB");

    private final List<MemoryDisk> disks = new ArrayList<>();

    @AfterEach
    void unmount() throws IOException {
        for (MemoryDisk disk : disks) disk.close();
    }

    @Test
    void aDownNodeIsReplacedOnlyOnDisksWithSpace() throws IOException, InterruptedException {
        try (var cluster = new EqualCluster("disk-budget-placement", 4, 4)) {
            for (int index = 0; index < 4; index++) {
                Node node = cluster.withEnvironment(index, WATERMARKS);
                disks.add(new MemoryDisk(node.dataDirectory(), 1024 * MIB));
            }
            Node roomy = cluster.start().node(0);
            Api api = roomy.api();
            var events = new NumberedEvents(api, "app");
            var lines = new RandomLines(events);
            lines.sendMegabytes(60);
            checkpoint(api);
            Thread.sleep(SIZES_SETTLE_TIME);

            // The node stops first, or balancing would move members to its larger disk.
            cluster.node(3).kill();
            // Each node has three of the four groups, so one more group would fill its disk.
            List<MemoryDisk> tight = disks.subList(1, 3);
            for (MemoryDisk disk : tight) disk.leaveFree((disk.usedBytes() - RESERVE_BYTES) / 3);

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(api.get("/api/v1/cluster/health").text())
                                    .contains("no_space_for_replica"));
            awaitReplicas(roomy, cluster.node(3), 2);
            for (MemoryDisk disk : tight) assertThat(disk.freeBytes()).isGreaterThan(SOFT_BYTES);
            lines.send(500);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, lines.count()));

            for (MemoryDisk disk : tight) disk.leaveFree(500 * MIB);

            awaitReplicas(roomy, cluster.node(3), 0);
            assertThat(api.get("/api/v1/cluster/health").text())
                    .doesNotContain("no_space_for_replica");
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, lines.count()));
        }
    }

    private static void awaitReplicas(Node observer, Node node, int expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        EqualCluster.status(observer)
                                                .path("nodes")
                                                .valueStream()
                                                .filter(each ->
                                                        each.path("id")
                                                                .asString()
                                                                .equals(node.name()))
                                                .map(each -> each.required("replicas").asInt()))
                                .containsExactly(expected));
    }

    private static void checkpoint(Api api) throws IOException {
        Map<String, ?> collection = Map.of("database_name", "db", "collection_name", "rows");
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        api.callWithRetry("/required_collection", collection);
        api.call("/checkpoint", collection);
    }

    @Test
    void readsOfRemoteBlocksDoNotStopWrites() throws IOException {
        Path directory = Repository.freshDirectory("disk-budget-cache");
        try (Node node =
                Node.shard(
                                "a",
                                FreePorts.find(1).getFirst(),
                                directory,
                                "--storage-object-store-dir=" + directory.resolve("store"),
                                "--storage-flush-threshold=1mb",
                                "--storage-upload-interval=1s")
                        .withVariables(WATERMARKS)) {
            var disk = new MemoryDisk(node.dataDirectory(), 1024 * MIB);
            disks.add(disk);
            Api api = node.start().awaitReady().api();
            var events = new NumberedEvents(api, "app");
            var lines = new RandomLines(events);
            lines.sendMegabytes(60);
            await().atMost(TIMEOUT).until(() -> total(api, "lynse_pending_uploads") == 0);
            checkpoint(api);
            node.stop();
            node.start().awaitReady();
            disk.leaveFree(SOFT_BYTES + 15 * MIB);

            assertCatalogueDownloadsNoBlock(api, lines.count());

            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, lines.count()));
            JsonNode wholeLines = events.query("where len(_raw) > 0 | stats count").json();
            assertThat(wholeLines.at("/data/rows/0/0").asLong()).isEqualTo(lines.count());
            assertThat(total(api, "lynse_segment_cache_evictions_total")).isPositive();
            assertThat(disk.freeBytes()).isGreaterThan(SOFT_BYTES);
            lines.send(100);

            disk.leaveFree(5 * MIB);
            await().atMost(TIMEOUT).until(() -> disk.freeBytes() > SOFT_BYTES);
            lines.send(100);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, lines.count()));
        }
    }

    private static void assertCatalogueDownloadsNoBlock(Api api, long count) throws IOException {
        JsonNode stats = data(api, "stats");
        assertThat(stats.path("total_events").asLong()).isEqualTo(count);
        assertThat(stats.at("/sources/0/count").asLong()).isEqualTo(count);
        assertThat(data(api, "sources").at("/sources/0/event_count").asLong()).isEqualTo(count);
        assertThat(
                        data(api, "fields")
                                .path("fields")
                                .valueStream()
                                .filter(field -> field.path("name").asString().equals("host"))
                                .map(field -> field.path("total_count").asLong()))
                .containsExactly(count);
        assertThat(total(api, "lynse_segment_cache_index_bytes")).isPositive();
        assertThat(total(api, "lynse_segment_cache_downloaded_bytes_total"))
                .as("less than the random bytes of one block")
                .isLessThan(700_000);
    }

    private static JsonNode data(Api api, String route) throws IOException {
        return api.get("/api/v1/" + route).orFail(route).json().path("data");
    }

    private static double total(Api api, String metric) throws IOException {
        return api.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(metric + " ") || line.startsWith(metric + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow();
    }
}
