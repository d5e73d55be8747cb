package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.qdrant.client.grpc.Points.SearchPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Truncates mapped index files, which has the same effect on a read as a disk error. */
@EnabledOnOs(OS.LINUX)
class UnreadableFilesIT {
    @TempDir Path directory;

    @Test
    void everyApiOfANodeReturnsUnavailable() throws IOException {
        List<Integer> ports = FreePorts.find(3);
        var properties =
                Map.of(
                        "lynse.qdrant.http-port",
                        ports.get(1),
                        "lynse.qdrant.grpc-port",
                        ports.get(2));
        try (Server node = Server.node(directory, "127.0.0.1", ports.get(0), properties);
                var grpc = QdrantChannel.at(ports.get(2))) {
            Api rest = Api.at(ports.get(1));
            for (String name : List.of("rest", "grpc", "native"))
                createIndexed(node.api(), rest, name);
            truncateIndexFiles();
            var request =
                    SearchPoints.newBuilder().setCollectionName("grpc").addVector(1).setLimit(1);
            request.getFilterBuilder()
                    .addMustBuilder()
                    .getFieldBuilder()
                    .setKey("tenant")
                    .getMatchBuilder()
                    .setKeyword("t7");
            var body =
                    Map.of(
                            "database_name",
                            "qdrant",
                            "collection_name",
                            "native",
                            "vector",
                            List.of(1),
                            "where",
                            "tenant = 't7'");

            assertThat(search(rest, "rest").status()).isEqualTo(503);
            assertThat(grpc.status("qdrant.Points/Search", "", request.build().toByteArray()))
                    .isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(node.api().post("/search", body).status()).isEqualTo(503);
            assertRecovers(rest, "rest");
        }
    }

    @Test
    void aCoordinatorGetsAnErrorThatItCanRetry() throws IOException {
        try (EqualNode node = EqualNode.seed(directory, "a", "")) {
            Api rest = Api.at(node.qdrantRestPort());
            await().until(() -> node.api().get("/readyz").status() == 200);
            node.api().callWithRetry("/create_database", Map.of("database_name", "qdrant"));
            createIndexed(node.api(), rest, "c");
            truncateIndexFiles();

            assertThat(search(rest, "c").status()).isIn(200, 503);
            assertRecovers(rest, "c");
        }
    }

    private static void createIndexed(Api api, Api rest, String name) throws IOException {
        String path = "/collections/" + name;
        send(rest, "PUT", path, "{'vectors': {'size': 1, 'distance': 'Dot'}, 'shard_number': 1}")
                .orFail("create");
        send(rest, "PUT", path + "/index", "{'field_name': 'tenant', 'field_schema': 'keyword'}")
                .orFail("index");
        String point = "{'id': %s, 'vector': [1], 'payload': {'tenant': 't%s', 'text': '%s'}}";
        String points =
                IntStream.range(0, 100)
                        .mapToObj(id -> point.formatted(id, id, "x".repeat(12_000)))
                        .collect(Collectors.joining(","));
        send(rest, "PUT", path + "/points", "{'points': [" + points + "]}").orFail("upsert");
        api.call("/checkpoint", Map.of("database_name", "qdrant", "collection_name", name));
        await().until(() -> rest.get(path).json().at("/result/status").asString().equals("green"));
    }

    private void truncateIndexFiles() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> indexes = files.filter(file -> file.toString().endsWith(".index")).toList();
            assertThat(indexes).isNotEmpty();
            for (Path file : indexes) Files.write(file, new byte[0]);
        }
    }

    private static void assertRecovers(Api rest, String name) {
        ApiResponse found = await().until(() -> search(rest, name), each -> each.status() == 200);
        assertThat(found.json().at("/result/0/id").asInt()).isEqualTo(7);
    }

    private static ApiResponse search(Api rest, String name) throws IOException {
        return send(
                rest,
                "POST",
                "/collections/" + name + "/points/search",
                "{'vector': [1], 'limit': 1, 'filter': {'must': [{'key': 'tenant', 'match':"
                        + " {'value': 't7'}}]}}");
    }
}
