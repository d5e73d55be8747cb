package io.lynse.tests.inprocess;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

        Set<String> live = controllerRoutes(server);
        live.addAll(servletRoutes(server));
        var documented = new TreeSet<String>();
        for (var path : document.required("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                String route = route(method, path.getKey());
                documented.add(route);
                // A filter matches the shipper routes, so they can be probed but not listed.
                if (operation.getValue().at("/tags/0").asString().equals("Log shippers")
                        && serves(server, method, path.getKey())) {
                    live.add(route);
                }
            }
        }
        live.removeIf(route -> route.contains(" /internal/"));
        assertThat(documented).containsExactlyInAnyOrderElementsOf(live);
    }

    private static Set<String> controllerRoutes(Server server) {
        var routes = new TreeSet<String>();
        for (var mapping :
                server.context().getBeansOfType(RequestMappingInfoHandlerMapping.class).values()) {
            for (var info : mapping.getHandlerMethods().keySet()) {
                assertThat(info.getMethodsCondition().getMethods()).as("%s", info).isNotEmpty();
                for (var method : info.getMethodsCondition().getMethods()) {
                    info.getPatternValues().forEach(path -> routes.add(route(method.name(), path)));
                }
            }
        }
        return routes;
    }

    /** A servlet does not declare its methods, so each method is probed. */
    private static Set<String> servletRoutes(Server server) throws IOException {
        var context = ((WebApplicationContext) server.context()).getServletContext();
        var routes = new TreeSet<String>();
        for (var servlet : Objects.requireNonNull(context).getServletRegistrations().values()) {
            for (String mapping : servlet.getMappings()) {
                if (mapping.equals("/") || mapping.startsWith("/internal/")) continue;
                List<String> paths =
                        mapping.equals("/api/v1/fields/*")
                                ? List.of("/api/v1/fields", "/api/v1/fields/{name}/values")
                                : List.of(mapping);
                assertThat(paths).noneMatch(path -> path.contains("*"));
                for (String path : paths) {
                    for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
                        if (serves(server, method, path)) routes.add(route(method, path));
                    }
                }
            }
        }
        return routes;
    }

    /** The invalid count makes a live tail fail instead of streaming. */
    private static boolean serves(Server server, String method, String path) throws IOException {
        String target = path.replaceAll("\\{\\w+}", "x") + "?count=invalid";
        ApiResponse response = server.api().send(method, target, Map.of(), new byte[0]);
        return response.status() != 404;
    }

    private static String route(String method, String path) {
        return method + " " + path.replaceAll("\\{\\w+}", "{}");
    }
}
