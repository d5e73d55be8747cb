package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A load keeps the number of shards of a collection. The JSON has single quotes. */
class SnapshotWidthIT {
    @TempDir Path directory;

    private final int port = FreePorts.find(1).getFirst();
    private final Api rest = Api.at(port).withTimeout(Server.TIMEOUT);

    @Test
    void aLoadKeepsTheWidthOfItsTargetOrElseOfItsSource() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("wide"), 3);
                Server coordinator = coordinator(nodes, "wide")) {
            Api api = coordinator.api();
            create("one", 1);
            create("two", 2);
            String file = qdrant("POST", "one/snapshots", "").get("name").asString();
            qdrant(
                    "PUT",
                    "one/snapshots/recover",
                    "{'location':'file:///qdrant/snapshots/one/" + file + "'}");
            assertThat(width("one")).as("recovered").isOne();

            api.call("/snapshot_collection", request("two"));
            api.call("/restore_collection", request("copy"));
            assertThat(width("copy")).as("new").isEqualTo(2);
            api.call(
                    "/restore_collection",
                    RequestBodies.merge(request("one"), Map.of("overwrite", true)));
            assertThat(width("one")).as("replaced").isOne();
        }
        try (var nodes = new ShardNodes(directory.resolve("narrow"), 1);
                Server coordinator = coordinator(nodes, "narrow")) {
            coordinator.api().call("/restore_collection", request("two"));
            assertThat(width("two")).as("in a smaller cluster").isOne();
        }
    }

    private Server coordinator(ShardNodes nodes, String name) throws IOException {
        Server coordinator =
                Server.coordinator(
                        ClusterJson.write(directory, nodes.uris()),
                        directory.resolve(name + ".json"),
                        Map.of(
                                "lynse.qdrant.http-port",
                                port,
                                "lynse.snapshot-root",
                                directory.resolve("root").toString()));
        coordinator.api().callWithRetry("/create_database", Map.of("database_name", "qdrant"));
        return coordinator;
    }

    private static Map<String, Object> request(String collection) {
        return Map.of(
                "database_name", "qdrant", "collection_name", collection, "snapshot_path", "s");
    }

    private void create(String name, int shards) throws IOException {
        qdrant(
                "PUT",
                name,
                "{'vectors':{'size':1,'distance':'Dot'},'shard_number':" + shards + "}");
        qdrant("PUT", name + "/points", "{'points':[{'id':1,'vector':[1]}]}");
    }

    private int width(String name) throws IOException {
        return qdrant("GET", name + "/cluster", "").get("shard_count").asInt();
    }

    private JsonNode qdrant(String method, String path, String body) throws IOException {
        return rest.send(
                        method,
                        "/collections/" + path,
                        Map.of("Content-Type", "application/json"),
                        body.replace('\'', '"').getBytes(UTF_8))
                .orFail(path)
                .json()
                .get("result");
    }
}
