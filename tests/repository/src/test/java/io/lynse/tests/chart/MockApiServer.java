package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Serves the discovery documents of a Kubernetes API server, and objects for Helm's lookup. */
final class MockApiServer implements AutoCloseable {

    private final HttpServer server;
    private final Path kubeconfig;

    MockApiServer(String path, String object, Path directory) throws IOException {
        this(Map.of(path, object), directory);
    }

    MockApiServer(Map<String, String> objectsByPath, Path directory) throws IOException {
        server = start(objectsByPath);
        kubeconfig =
                Files.writeString(
                        directory.resolve("kubeconfig"),
                        """
                        apiVersion: v1
                        kind: Config
                        current-context: mock
                        contexts: [{name: mock, context: {cluster: mock}}]
                        clusters: [{name: mock, cluster: {server: 'http://127.0.0.1:%d'}}]
                        """
                                .formatted(server.getAddress().getPort()));
        assertThat(
                        kubeconfig.toFile().setReadable(false, false)
                                && kubeconfig.toFile().setReadable(true))
                .as("Helm prints a warning if others can read the file")
                .isTrue();
    }

    /** Returns the arguments that make {@code helm template} use this server. */
    String[] helmArguments() {
        return new String[] {
            "--dry-run=server",
            "--kubeconfig",
            kubeconfig.toString(),
            "--disable-openapi-validation",
            "--take-ownership",
            "--set",
            "podDisruptionBudget.enabled=false,networkPolicy.enabled=false"
        };
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private static HttpServer start(Map<String, String> objectsByPath) throws IOException {
        var bodies = new HashMap<>(objectsByPath);
        bodies.putAll(
                Map.of(
                        "/version",
                        "{\"major\": \"1\", \"minor\": \"31\", \"gitVersion\": \"v1.31.0\"}",
                        "/api",
                        "{\"kind\": \"APIVersions\", \"versions\": [\"v1\"]}",
                        "/api/v1",
                        resourceList(
                                "v1", "ConfigMap", "Pod", "Secret", "Service", "ServiceAccount"),
                        "/apis",
                        """
                        {"kind": "APIGroupList",
                         "groups": [
                           {"name": "apps", "versions": [{"groupVersion": "apps/v1", "version": "v1"}]},
                           {"name": "rbac.authorization.k8s.io",
                            "versions": [{"groupVersion": "rbac.authorization.k8s.io/v1", "version": "v1"}]}]}\
                        """,
                        "/apis/apps/v1",
                        resourceList("apps/v1", "DaemonSet", "Deployment", "StatefulSet"),
                        "/apis/rbac.authorization.k8s.io/v1",
                        resourceList(
                                "rbac.authorization.k8s.io/v1",
                                "ClusterRole",
                                "ClusterRoleBinding")));
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String body = bodies.get(exchange.getRequestURI().getPath());
                        exchange.getResponseHeaders().set("Content-Type", "application/json");
                        exchange.sendResponseHeaders(body == null ? 404 : 200, 0);
                        if (body != null) {
                            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
                        }
                    }
                });
        server.start();
        return server;
    }

    private static String resourceList(String groupVersion, String... kinds) throws IOException {
        var resources =
                Stream.of(kinds)
                        .map(kind ->
                                Map.of(
                                        "name",
                                        kind.toLowerCase(Locale.ROOT) + "s",
                                        "kind",
                                        kind,
                                        "namespaced",
                                        !kind.startsWith("Cluster")));
        return new ObjectMapper()
                .writeValueAsString(
                        Map.of(
                                "kind",
                                "APIResourceList",
                                "groupVersion",
                                groupVersion,
                                "resources",
                                resources.toList()));
    }
}
