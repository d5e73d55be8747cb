package io.lynse.tests.inprocess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A coordinator with two shard groups, of which the second has a full disk. A resharding of its
 * collection to both groups therefore never reaches the switch.
 */
public record FullDiskCluster(ShardNodes nodes, Server coordinator) implements AutoCloseable {
    public static final int ROWS = 100;

    /** Starts the cluster, with the collection in the first group. */
    public static FullDiskCluster start(Path directory, Map<String, String> collection)
            throws IOException {
        var nodes = new ShardNodes(directory, 2);
        Path config = ClusterJson.write(directory, nodes.uris());
        OlderCluster.form(ClusterConfigFile.read(config), nodes.addresses().getFirst(), directory);
        Server coordinator = Server.coordinator(config, directory.resolve("cache.json"));
        storeInOneShard(coordinator.api(), collection);
        nodes.stop(1);
        nodes.start(1, Map.of("lynse.disk-soft-free", "1000TB", "lynse.disk-hard-free", "1000TB"));
        Map<String, Object> dryRun =
                RequestBodies.merge(collection, Map.of("shards", 2, "dry_run", true));
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(coordinator.api().post("/cluster/reshard", dryRun).text())
                                .contains("soft watermark"));
        return new FullDiskCluster(nodes, coordinator);
    }

    /** Creates the database, and the collection with {@link #ROWS} rows in one shard group. */
    public static void storeInOneShard(Api api, Map<String, String> collection) {
        api.callWithRetry(
                "/create_database", Map.of("database_name", collection.get("database_name")));
        api.callWithRetry(
                "/required_collection",
                RequestBodies.merge(collection, Map.of("dim", 1, "shards", 1)));
        List<Integer> ids = IntStream.range(0, ROWS).boxed().toList();
        List<List<Integer>> vectors = ids.stream().map(List::of).toList();
        api.callWithRetry(
                "/upsert", RequestBodies.merge(collection, Map.of("ids", ids, "vectors", vectors)));
    }

    /** Restarts the second node with the default watermarks. */
    public void freeDisk() {
        nodes.stop(1);
        nodes.start(1);
    }

    public Api api() {
        return coordinator.api();
    }

    @Override
    public void close() {
        coordinator.close();
        nodes.close();
    }
}
