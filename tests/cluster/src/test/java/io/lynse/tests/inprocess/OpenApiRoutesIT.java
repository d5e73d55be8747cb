package io.lynse.tests.inprocess;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Compares {@code /openapi.json} with the live routes of each kind of service. */
class OpenApiRoutesIT {

    @TempDir Path tempDir;

    @Test
    void aNodeAndACoordinatorDocumentExactlyTheirRoutes() throws IOException {
        try (Server node = Server.node(tempDir.resolve("node"))) {
            assertDocumentMatches(node);
            Path config =
                    Files.writeString(
                            tempDir.resolve("cluster.json"),
                            """
                            {"shard_groups": [{"name": "sg0", "primary": "%1$s", "replicas": []}],
                             "metadata_owners": ["%1$s"]}
                            """
                                    .formatted(node.api().base()));
            try (Server coordinator = Server.coordinator(config, tempDir.resolve("cache.json"))) {
                assertDocumentMatches(serving(coordinator));
            }
        }
    }

    @Test
    void anEqualNodeDocumentsExactlyItsRoutes() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        Path config =
                Files.writeString(
                        tempDir.resolve("node.yaml"),
                        """
                        cluster:
                          node_id: only
                          roles: [meta, ingest, query]
                          seeds: ["127.0.0.1:%1$d"]
                          grpc_port: %1$d
                          groups: 1
                          replication_factor: 1
                        """
                                .formatted(ports.get(1)));
        try (Server node =
                Server.equalNode(config, tempDir.resolve("data"), "127.0.0.1", ports.get(0))) {
            assertDocumentMatches(serving(node));
        }
    }

    private static Server serving(Server server) {
        server.api().callWithRetry("/create_database", Map.of("database_name", "ready"));
        return server;
    }

    private static void assertDocumentMatches(Server server) throws IOException {
        JsonNode document = server.api().get("/openapi.json").orFail("/openapi.json").json();
        for (JsonNode reference : document.findValues("$ref")) {
            assertThat(document.at(reference.asString().substring(1)).isObject())
                    .as("%s resolves", reference)
                    .isTrue();
        }

        Set<String> live = LiveRoutes.of(server);
        var documented = new TreeSet<String>();
        for (var path : document.required("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                String route = LiveRoutes.route(method, path.getKey());
                documented.add(route);
                // A filter matches the shipper routes, so they can be probed but not listed.
                if (operation.getValue().at("/tags/0").asString().equals("Log shippers")
                        && LiveRoutes.serves(server, method, path.getKey())) {
                    live.add(route);
                }
            }
        }
        live.removeIf(route -> route.contains(" /internal/"));
        assertThat(documented).containsExactlyInAnyOrderElementsOf(live);
    }
}
