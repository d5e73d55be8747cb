package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.peer.CoordinatorKeys;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.RouteTable;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.LiveRoutes;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tries every route and RPC of each kind of server with no key, a wrong key and each role. */
class AccessMatrixIT {

    private static final String LOOPBACK = "127.0.0.1";
    private static final String READ = "read-key-0123456789";
    private static final String WRITE = "write-key-0123456789";
    private static final String ADMIN = "admin-key-0123456789";
    private static final String NODE = "node-key-0123456789";

    /** The access that each key must have. The empty key sends no header. */
    private static final Map<String, Set<String>> GRANTED =
            Map.ofEntries(
                    Map.entry("", Set.of("public")),
                    Map.entry("wrong-key-0123456789", Set.of("public")),
                    Map.entry(READ, Set.of("public", "any", "read")),
                    Map.entry(WRITE, Set.of("public", "any", "write")),
                    Map.entry(ADMIN, Set.of("public", "any", "read", "write", "admin")),
                    Map.entry(NODE, Set.of("public", "any", "read", "write", "admin", "node")));

    @TempDir Path directory;

    private Path keysFile;
    private RequiredAccess required;

    @BeforeEach
    void writeKeys() throws IOException {
        required = RequiredAccess.read();
        keysFile =
                Files.writeString(
                        directory.resolve("keys"),
                        "app read %s\nshipper write %s\noperator admin %s\n"
                                .formatted(READ, WRITE, ADMIN));
    }

    @Test
    void aStandaloneNodeWithOnlyAKeysFile() throws Exception {
        List<Integer> ports = FreePorts.find(2);
        int port = ports.get(0);
        var properties =
                Map.of(
                        "lynse.http.api-keys-file",
                        keysFile.toString(),
                        "lynse.logs.otlp-listen",
                        LOOPBACK + ":" + ports.get(1));
        try (Server node = Server.node(directory.resolve("node"), LOOPBACK, port, properties);
                var rpcs = new RpcProbe(grpcPort(port))) {
            var keys = new HashMap<>(GRANTED);
            keys.put(NODE, Set.of("public"));
            checkRoutes(node, keys);
            checkRolesThatDependOnTheBody(node.api());
            checkErrorFormats(node.api().withKey(READ));
            assertThat(mismatches(Api.at(ports.get(1)), "POST /v1/logs", "write", keys)).isEmpty();
            for (String key : keys.keySet()) {
                assertThat(rpcs.call("lynse.v1.Shard/Probe", key))
                        .isEqualTo(Status.Code.UNAUTHENTICATED);
            }

            Files.writeString(keysFile, "app write " + READ);
            await().atMost(Server.TIMEOUT)
                    .until(() -> node.api().withKey(READ).get("/metrics").status() == 403);
            assertThat(node.api().withKey(ADMIN).get("/metrics").status()).isEqualTo(401);
        }
    }

    @Test
    void aShardNodeALeaderAndAStandby() throws Exception {
        int port = FreePorts.find(1).getFirst();
        try (Server node = Server.node(directory.resolve("node"), LOOPBACK, port, properties())) {
            checkRoutes(node, GRANTED);
            for (String prefix : List.of("/%69nternal", "/internal;a=b", "/docs/../internal")) {
                String path = prefix + "/grpc/lynse.v1.Shard/Probe";
                assertThat(node.api().withKey(ADMIN).postJson(path, "").status())
                        .as(path)
                        .isEqualTo(403);
            }
            Path config = ClusterJson.write(directory, List.of(node.api().base()));
            try (Server leader = coordinator(config, "leader")) {
                checkRoutes(serving(leader), GRANTED);
                try (Server standby = coordinator(config, "standby")) {
                    checkRoutes(serving(standby), GRANTED);
                    checkRolesThatDependOnTheBody(standby.api());
                }
            }
            checkRpcs(grpcPort(port));
        }
    }

    @Test
    void anEqualNode() throws Exception {
        try (var node = EqualNode.seed(directory, "only", EqualNode.keys(NODE, keysFile))) {
            checkRoutes(serving(node.server()), GRANTED);
            checkEveryListedRouteIsDeclared(node.server());
            checkRolesThatDependOnTheBody(node.api());
            checkRpcs(node.clusterPort());
        }
    }

    private static int grpcPort(int httpPort) {
        return httpPort > 55_535 ? httpPort - 10_000 : httpPort + 10_000;
    }

    private Map<String, Object> properties() {
        return Map.of("lynse.http.api-key", NODE, "lynse.http.api-keys-file", keysFile.toString());
    }

    private Server coordinator(Path clusterJson, String id) {
        int port = FreePorts.find(1).getFirst();
        ClusterConfig config = ClusterConfigFile.read(clusterJson);
        var properties = new HashMap<>(properties());
        properties.putAll(Map.of("server.address", LOOPBACK, "server.port", port));
        return Server.coordinator(
                new CoordinatorSettings(
                        config,
                        directory.resolve(id + ".json"),
                        ApiKeys.of(NODE),
                        id,
                        Api.at(port).base(),
                        Duration.ofSeconds(30),
                        config.owners(),
                        Server.TIMEOUT),
                properties);
    }

    private static Server serving(Server server) {
        server.api().withKey(NODE).callWithRetry("/create_database", Map.of("database_name", "a"));
        return server;
    }

    private void checkRoutes(Server server, Map<String, Set<String>> keys) throws IOException {
        Set<String> routes =
                LiveRoutes.of(new Server(server.context(), server.api().withKey(ADMIN)));
        assertThat(routes).contains("POST /search", "POST /drop_database", "GET /api/v1/tail");
        routes.addAll(required.shipperRoutes());
        var failures = new ArrayList<String>();
        for (String route : routes) {
            String access = accessOf(route);
            failures.addAll(mismatches(server.api(), route, access, keys));
            if (route.startsWith("GET ")) {
                failures.addAll(
                        mismatches(server.api(), "HEAD" + route.substring(3), access, keys));
            }
        }
        failures.addAll(mismatches(server.api(), "GET /no/such/route", "admin", keys));
        assertThat(failures).isEmpty();
    }

    private void checkEveryListedRouteIsDeclared(Server server) {
        RouteTable table = server.context().getBean(RouteRegistry.class).table();
        for (var entry : required.byRoute().entrySet()) {
            String[] route = entry.getKey().replace("{}", "x").split(" ", 2);
            if (route[0].equals("RPC")) continue;
            RouteMatch match = table.find(route[0], route[1]);
            assertThat(match.declared()).as(entry.getKey()).isTrue();
            assertThat(match.access().label()).as(entry.getKey()).isEqualTo(entry.getValue());
        }
    }

    private String accessOf(String route) {
        String access = required.byRoute().get(route);
        if (access == null) throw new AssertionError(route + " is not in " + RequiredAccess.FILE);
        return access;
    }

    /** The empty body and the invalid count make an allowed request end without an effect. */
    private static List<String> mismatches(
            Api api, String route, String access, Map<String, Set<String>> keys)
            throws IOException {
        String[] methodAndPath = route.replace("{}", "x").split(" ", 2);
        var failures = new ArrayList<String>();
        for (var key : keys.entrySet()) {
            int status =
                    api.withKey(key.getKey())
                            .send(
                                    methodAndPath[0],
                                    methodAndPath[1] + "?count=invalid",
                                    Map.of(CoordinatorKeys.HEADER, NODE),
                                    new byte[0])
                            .status();
            boolean asExpected =
                    key.getValue().contains(access)
                            ? status != 401 && status != 403 && status != 500
                            : status == (key.getValue().contains("any") ? 403 : 401);
            if (!asExpected) failures.add("%s with '%s': %d".formatted(route, key, status));
        }
        return failures;
    }

    private void checkRpcs(int port) throws Exception {
        try (var probe = new RpcProbe(port)) {
            List<String> methods = probe.methods(NODE);
            assertThat(methods).contains("lynse.v1.Shard/Write", "lynse.v1.Replication/Tell");
            for (String method : methods) {
                String access = accessOf("RPC " + method);
                for (var key : GRANTED.entrySet()) {
                    assertThat(probe.call(method, key.getKey()) != Status.Code.UNAUTHENTICATED)
                            .as("%s accepts '%s'", method, key.getKey())
                            .isEqualTo(key.getValue().contains(access));
                }
            }
        }
    }

    private static void checkRolesThatDependOnTheBody(Api api) throws IOException {
        Map<String, Object> items = Map.of("database_name", "shop", "collection_name", "items");
        Map<String, Object> replace = with(items, "drop_if_exists", true);
        for (String route : List.of("/create_database", "/required_collection")) {
            for (String key : List.of(READ, WRITE)) {
                assertLacks("admin", api.withKey(key).postWithRetry(route, items));
            }
            api.withKey(ADMIN).callWithRetry(route, items);
            for (String key : List.of(READ, WRITE)) {
                api.withKey(key).callWithRetry(route, items);
                assertLacks("admin", api.withKey(key).postWithRetry(route, replace));
            }
        }
        ApiResponse otherType =
                api.withKey(WRITE).post("/required_collection", with(items, "dtypes", "float16"));
        assertThat(otherType.status()).as("%s", otherType).isEqualTo(400);
        api.withKey(WRITE).callWithRetry("/delete", with(items, "ids", List.of(1)));
        assertLacks("read", api.withKey(WRITE).post("/delete", with(items, "where", "a = 1")));
        api.withKey(ADMIN).callWithRetry("/delete", with(items, "where", "a = 1"));
        Map<String, Object> update = with(with(items, "ids", List.of(1)), "set", Map.of("a", 2));
        assertLacks("read", api.withKey(WRITE).post("/update", with(update, "where", "a = 1")));

        Map<String, Object> deletion = Map.of("q", "index=none secret | delete");
        assertLacks("admin", api.withKey(READ).post("/api/v1/query", deletion));
        assertLacks(
                "admin", api.withKey(READ).post("/api/v1/query", with(deletion, "dry_run", true)));
        assertThat(
                        api.withKey(ADMIN)
                                .postWithRetry("/api/v1/query", deletion)
                                .orFail("delete")
                                .json()
                                .at("/meta/deleted")
                                .asLong(-1))
                .isZero();
    }

    private static void checkErrorFormats(Api reader) throws IOException {
        Map<String, List<String>> pointerAndValue =
                Map.of(
                        "/add", List.of("/code", "forbidden"),
                        "/api/v1/ingest", List.of("/error/code", "FORBIDDEN"),
                        "/_bulk", List.of("/error/type", "security_exception"),
                        "/services/collector", List.of("/code", "4"),
                        "/v1/logs", List.of("/code", "7"));
        for (var route : pointerAndValue.entrySet()) {
            ApiResponse response = reader.postJson(route.getKey(), "{}");
            assertLacks("write", response);
            assertThat(response.json().at(route.getValue().get(0)).asString())
                    .isEqualTo(route.getValue().get(1));
        }
    }

    private static void assertLacks(String role, ApiResponse response) {
        assertThat(response.status()).as("%s", response).isEqualTo(403);
        assertThat(response.text()).contains("'" + role + "'").doesNotContain("0123456789");
    }

    private static Map<String, Object> with(Map<String, Object> body, String name, Object value) {
        var copy = new HashMap<>(body);
        copy.put(name, value);
        return copy;
    }
}
