package io.lynse.tests.processes.equal;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** On file systems without a free byte, a drop succeeds and writes then resume. */
class FullDiskE2E {

    private static final long MIB = 1 << 20;
    private static final Map<String, String> WATERMARKS =
            Map.of("LYNSE_DISK_SOFT_FREE", "12MB", "LYNSE_DISK_HARD_FREE", "10MB");

    private final List<MemoryDisk> disks = new ArrayList<>();
    private final Random random = new Random(1);

    @AfterEach
    void unmount() throws IOException {
        for (MemoryDisk disk : disks) disk.close();
    }

    @Test
    void aStandaloneNodeRecoversAfterADrop() throws IOException {
        Path directory = Repository.freshDirectory("full-disk-node");
        try (Node node =
                Node.shard("a", FreePorts.find(1).getFirst(), directory)
                        .withVariables(WATERMARKS)) {
            disks.add(new MemoryDisk(node.dataDirectory(), 1024 * MIB));
            Api api = node.start().awaitReady().api();
            loadAndFillDisks(api);
            // Another program takes all space that the node frees.
            await().ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> {
                        disks.getFirst().leaveFree(0);
                        if (api.metric("lynse_log_stalled") == 1) return true;
                        growLog(api.withTimeout(Duration.ofSeconds(2)));
                        return false;
                    });

            api.call("/drop_collection", collection("large"));

            assertWritesResume(api);
        }
    }

    @Test
    void equalNodesRecoverAfterADrop() throws IOException {
        try (var cluster = new EqualCluster("full-disk-cluster", 3, 12)) {
            for (int index = 0; index < 3; index++) {
                Node node = cluster.withEnvironment(index, WATERMARKS);
                disks.add(new MemoryDisk(node.dataDirectory(), 1024 * MIB));
            }
            Api api = cluster.start().node(0).api();
            loadAndFillDisks(api);

            api.callWithRetry("/drop_collection", collection("large"));

            assertWritesResume(api);
        }
    }

    private void loadAndFillDisks(Api api) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        api.callWithRetry("/required_collection", collection("kept"));
        api.callWithRetry("/required_collection", collection("large"));
        api.callWithRetry("/upsert", rows("kept", 1));
        for (int batch = 0; batch < 25; batch++) api.callWithRetry("/upsert", rows("large", 50));
        api.callWithRetry("/checkpoint", collection("large"));

        // A merge or a log trim can free space before the node has checked its disk.
        await().pollInterval(Duration.ofSeconds(3))
                .until(() -> {
                    if (api.get("/api/v1/cluster/health").text().contains("disk_full")) return true;
                    for (MemoryDisk disk : disks) disk.leaveFree(0);
                    return false;
                });
    }

    /** A full disk does not reject deletions. */
    private void growLog(Api api) throws IOException {
        List<String> ids = random.longs(10_000).mapToObj(id -> "x".repeat(100) + id).toList();
        api.post("/delete", Map.of("database_name", "db", "collection_name", "kept", "ids", ids));
    }

    private void assertWritesResume(Api api) {
        await().until(() -> api.post("/upsert", rows("kept", 24)).status() == 200);
        for (MemoryDisk disk : disks) await().until(() -> disk.freeBytes() > 10 * MIB);
    }

    private static Map<String, ?> collection(String name) {
        return Map.of("database_name", "db", "collection_name", name);
    }

    /** Returns new rows of 64 KiB each. */
    private Map<String, ?> rows(String name, int count) {
        return Map.of(
                "database_name",
                "db",
                "collection_name",
                name,
                "ids",
                random.longs(count).mapToObj(id -> "row" + id).toList(),
                "vectors",
                IntStream.range(0, count).mapToObj(row -> List.of(1, row)).toList(),
                "fields",
                IntStream.range(0, count).mapToObj(_ -> Map.of("text", text())).toList());
    }

    private String text() {
        var bytes = new byte[48 << 10];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
