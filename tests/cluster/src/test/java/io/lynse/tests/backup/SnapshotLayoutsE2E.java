package io.lynse.tests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Moves a collection from a node to a cluster and back, through each coordinator. */
class SnapshotLayoutsE2E {
    private static final int ROWS = 300;
    private static final String BLOB = "?database_name=shop&collection_name=c&key=k";

    @Test
    void snapshotMovesBetweenANodeAndACluster() throws IOException {
        Path directory = Repository.freshDirectory("snapshot-layouts-node");
        try (Node node = Node.shard("n", FreePorts.find(1).getFirst(), directory)) {
            // Files in the default root must not prevent the first start.
            Path root = Files.createDirectories(node.dataDirectory().resolve("snapshots"));
            node.start().awaitReady();
            fill(node.api());
            List<Object> expected = content(node.api(), "c");
            node.api().call("/snapshot_database", body("c", "snapshot_path", "from-node"));

            try (Cluster cluster =
                    Cluster.builder("snapshot-layouts")
                            .group("a")
                            .group("b")
                            .metadataOwners("a")
                            .coordinators("c1", "c2")
                            .coordinatorFlags("--snapshot-root", root.toAbsolutePath().toString())
                            .build()) {
                cluster.start().awaitServing();
                for (Node coordinator : cluster.coordinators()) {
                    Api api = coordinator.api();
                    String path = coordinator.name();
                    api.callWithRetry(
                            "/restore_database",
                            Map.of(
                                    "database_name",
                                    "shop",
                                    "snapshot_path",
                                    "from-node",
                                    "overwrite",
                                    true));
                    assertThat(content(api, "c")).isEqualTo(expected);

                    api.call("/snapshot_collection", body("c", "snapshot_path", path));
                    node.api().call("/restore_collection", body(path, "snapshot_path", path));
                    assertThat(content(node.api(), path)).isEqualTo(expected);
                    assertThat(root.resolve(path + "/snapshot_manifest.json"))
                            .content()
                            .contains("\"m\" : 24");

                    api.call("/export_collection", body("c", "export_path", path + "-export"));
                    api.call(
                            "/import_collection",
                            body("imported", "export_path", path + "-export"));
                    assertThat(api.call("/count", body("imported")).get("count").asInt())
                            .isEqualTo(ROWS - 2);
                }
            }
        }
    }

    private static void fill(Api api) throws IOException {
        api.call("/create_database", body("c"));
        api.call("/required_collection", body("c", "dim", 2, "dtypes", "float16"));
        List<Object> ids =
                IntStream.range(0, ROWS)
                        .<Object>mapToObj(i -> i % 3 == 0 ? "s" + i : (Object) (1000 - i))
                        .toList();
        var vectors = IntStream.range(0, ROWS).mapToObj(i -> List.of(i, 0.1)).toList();
        var fields = IntStream.range(0, ROWS).mapToObj(i -> Map.of("n", i)).toList();
        api.call("/add", body("c", "ids", ids, "vectors", vectors, "fields", fields));
        api.call("/create_vector_field", body("c", "field_name", "image", "dim", 1));
        api.call(
                "/add_named_vectors",
                body(
                        "c",
                        "field_name",
                        "image",
                        "ids",
                        ids.subList(0, 4),
                        "vectors",
                        List.of(List.of(1), List.of(2), List.of(3), List.of(4))));
        api.call(
                "/add_sparse_vectors",
                body(
                        "c",
                        "ids",
                        List.of("s9"),
                        "vectors",
                        List.of(Map.of("indices", List.of(7), "values", List.of(2)))));
        api.call("/delete", body("c", "ids", List.of("s0", "s297")));
        api.postBinary("/write_blob" + BLOB, "blob".getBytes(StandardCharsets.UTF_8))
                .orFail("write the blob");
        api.call("/build_index", body("c", "index_mode", "HNSW-L2", "params", Map.of("m", 24)));
    }

    private static List<Object> content(Api api, String collection) throws IOException {
        var all = new ArrayList<Object>();
        all.add(api.call("/head", body(collection, "n", 2 * ROWS)).required("head"));
        all.add(
                api.call("/list_deleted_ids", body(collection))
                        .required("ids")
                        .valueStream()
                        .map(Object::toString)
                        .sorted()
                        .toList());
        all.add(api.call("/list_vector_fields", body(collection)).required("fields"));
        all.add(
                api.call("/search", body(collection, "vector", List.of(1), "vector_field", "image"))
                        .requiredAt("/items/ids"));
        all.add(
                api.call(
                                "/sparse_search",
                                body(
                                        collection,
                                        "vector",
                                        Map.of("indices", List.of(7), "values", List.of(1))))
                        .requiredAt("/items/ids"));
        all.add(
                api.get("/read_blob" + BLOB.replace("=c&", "=" + collection + "&"))
                        .orFail("read the blob")
                        .text());
        return all;
    }

    private static Map<String, Object> body(String collection, Object... pairs) {
        var body =
                new HashMap<String, Object>(
                        Map.of("database_name", "shop", "collection_name", collection));
        for (int i = 0; i < pairs.length; i += 2) body.put((String) pairs[i], pairs[i + 1]);
        return body;
    }
}
