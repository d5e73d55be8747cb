package io.lynse.tests.streams;

import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Starts coordinators for the tests of this package. */
public final class StreamCoordinators {
    private StreamCoordinators() {}

    /**
     * Starts a coordinator.
     *
     * @param groups the {@code shard_groups} of the cluster file
     */
    public static Server start(
            Path directory,
            String id,
            List<Map<String, ?>> groups,
            NodeAddress owner,
            String retention) {
        return start(directory, id, groups, owner, Map.of("lynse.logs.retention", retention));
    }

    public static Server start(
            Path directory,
            String id,
            List<Map<String, ?>> groups,
            NodeAddress owner,
            Map<String, ?> properties) {
        int port = FreePorts.find(1).getFirst();
        var settings =
                new CoordinatorSettings(
                        config(directory, groups),
                        directory.resolve(id + ".json"),
                        ApiKeys.NONE,
                        id,
                        "http://127.0.0.1:" + port,
                        Duration.ofSeconds(60),
                        List.of(owner),
                        Server.TIMEOUT);
        var all = new HashMap<String, Object>(properties);
        all.put("server.port", port);
        all.put("server.address", "127.0.0.1");
        all.put("lynse.health.interval", "500ms");
        return Server.coordinator(settings, all);
    }

    static ClusterConfig config(Path directory, List<Map<String, ?>> groups) {
        return ClusterConfigFile.parse(
                directory.resolve("cluster.json"),
                Api.JSON.writeValueAsString(Map.of("bucket_count", 64, "shard_groups", groups)));
    }

    static JsonNode status(Api api) throws IOException {
        return api.get("/api/v1/cluster/status").orFail("status").json().path("data");
    }

    static ApiResponse drop(Api api, String stream) throws IOException {
        return api.send("DELETE", "/api/v1/indexes/" + stream, Map.of(), new byte[0]);
    }

    public static void awaitStatus(Api api, String expected) {
        await().atMost(Server.TIMEOUT)
                .until(() -> status(api).path("status").asString().equals(expected));
    }
}
