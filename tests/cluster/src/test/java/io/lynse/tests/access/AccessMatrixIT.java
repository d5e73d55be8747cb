package io.lynse.tests.access;

import static io.lynse.tests.access.Credentials.ADMIN;
import static io.lynse.tests.access.Credentials.NODE;
import static io.lynse.tests.access.Credentials.READ;
import static io.lynse.tests.access.Credentials.WRITE;
import static io.lynse.tests.access.Credentials.plainKeys;
import static io.lynse.tests.access.Credentials.with;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.RouteTable;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.EqualNode;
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

/**
 * Tries every route and RPC of each kind of server with no key, a wrong key and each role. A single
 * node and a coordinator that forwards also get every other {@linkplain Credentials credential}, on
 * every port.
 */
class AccessMatrixIT {

    private static final String LOOPBACK = "127.0.0.1";

    @TempDir Path directory;

    private Path keysFile;
    private RequiredAccess required;

    @BeforeEach
    void writeKeys() throws IOException {
        required = RequiredAccess.read();
        keysFile = Files.writeString(directory.resolve("keys"), Credentials.KEYS_FILE);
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
            var keys = new ArrayList<>(plainKeys());
            keys.set(keys.size() - 1, Credential.unusable("process key", NODE, 401));
            var matrix = new RouteMatrix(node, required, keys);
            matrix.checkHttpPort();
            checkRolesThatDependOnTheBody(node.api());
            checkErrorFormats(node.api().withKey(READ));
            matrix.checkHttpRoute(ports.get(1), "POST /v1/logs");
            for (Credential key : keys) {
                assertThat(rpcs.status("lynse.v1.Shard/Probe", key).getCode())
                        .isEqualTo(Status.Code.UNAUTHENTICATED);
            }

            Files.writeString(keysFile, "app write " + READ);
            await().atMost(Server.TIMEOUT)
                    .until(() -> node.api().withKey(READ).get("/metrics").status() == 403);
            assertThat(node.api().withKey(ADMIN).get("/metrics").status()).isEqualTo(401);
        }
    }

    @Test
    void aSingleNode() throws Exception {
        int port = FreePorts.find(1).getFirst();
        List<Integer> ports = FreePorts.find(4);
        try (var provider = new TestProvider();
                Server node =
                        Server.node(
                                directory.resolve("node"),
                                LOOPBACK,
                                port,
                                properties(provider, ports))) {
            checkEveryPort(node, ports, provider);
            checkRpcs(grpcPort(port), Credentials.all(provider));
            for (String prefix : List.of("/%69nternal", "/internal;a=b", "/docs/../internal")) {
                String path = prefix + "/grpc/lynse.v1.Shard/Probe";
                assertThat(node.api().withKey(ADMIN).postJson(path, "").status())
                        .as(path)
                        .isEqualTo(403);
            }
        }
    }

    /** The leader has no Qdrant port, so it knows Qdrant's tokens only from the standby. */
    @Test
    void aLeaderAndAStandby() throws Exception {
        List<Integer> ports = FreePorts.find(4);
        try (var provider = new TestProvider();
                Server node =
                        Server.node(
                                directory.resolve("node"), Map.of("lynse.http.api-key", NODE))) {
            Path config = ClusterJson.write(directory, List.of(node.api().base()));
            try (Server leader = coordinator(config, "leader", properties(provider))) {
                new RouteMatrix(serving(leader), required, plainKeys()).checkHttpPort();
                try (Server standby = coordinator(config, "standby", properties(provider, ports))) {
                    checkEveryPort(serving(standby), ports, provider);
                    checkRolesThatDependOnTheBody(standby.api());
                }
            }
        }
    }

    @Test
    void anEqualNode() throws Exception {
        try (var node = EqualNode.seed(directory, "only", EqualNode.keys(NODE, keysFile))) {
            new RouteMatrix(serving(node.server()), required, plainKeys()).checkHttpPort();
            checkEveryListedRouteIsDeclared(node.server());
            checkRolesThatDependOnTheBody(node.api());
            checkRpcs(node.clusterPort(), plainKeys());
        }
    }

    private static int grpcPort(int httpPort) {
        return httpPort > 55_535 ? httpPort - 10_000 : httpPort + 10_000;
    }

    private Map<String, Object> properties(TestProvider provider) {
        var properties = new HashMap<>(provider.properties());
        properties.put("lynse.http.api-key", NODE);
        properties.put("lynse.http.api-keys-file", keysFile.toString());
        return properties;
    }

    /** The ports are those of Qdrant's REST and gRPC, and of OTLP over gRPC and HTTP. */
    private Map<String, Object> properties(TestProvider provider, List<Integer> ports) {
        Map<String, Object> properties = properties(provider);
        properties.put("lynse.qdrant.jwt-rbac", true);
        properties.put("lynse.qdrant.http-port", ports.get(0));
        properties.put("lynse.qdrant.grpc-port", ports.get(1));
        properties.put("lynse.logs.otlp-grpc-listen", LOOPBACK + ":" + ports.get(2));
        properties.put("lynse.logs.otlp-listen", LOOPBACK + ":" + ports.get(3));
        return properties;
    }

    private Server coordinator(Path clusterJson, String id, Map<String, Object> settings) {
        int port = FreePorts.find(1).getFirst();
        ClusterConfig config = ClusterConfigFile.read(clusterJson);
        var properties = new HashMap<>(settings);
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

    private void checkEveryPort(Server server, List<Integer> ports, TestProvider provider)
            throws Exception {
        var matrix = new RouteMatrix(server, required, Credentials.all(provider));
        assertThat(matrix.separatePorts()).containsExactlyInAnyOrderElementsOf(ports.subList(0, 3));
        matrix.checkHttpPort();
        matrix.checkQdrantRestPort(ports.get(0));
        matrix.checkGrpcPort(ports.get(1), true);
        matrix.checkGrpcPort(ports.get(2), false);
        matrix.checkHttpRoute(ports.get(3), "POST /v1/logs");
        MixedRightsChecks.checkQdrantTokens(ports.get(0), ports.get(1));
        MixedRightsChecks.checkGroups(server, provider);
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

    private void checkRpcs(int port, List<Credential> credentials) throws Exception {
        try (var probe = new RpcProbe(port)) {
            List<String> methods = probe.methods(NODE);
            assertThat(methods).contains("lynse.v1.Shard/Write", "lynse.v1.Replication/Tell");
            for (String method : methods) {
                String access = required.accessOf("RPC " + method);
                for (Credential credential : credentials) {
                    Status.Code code = probe.status(method, credential).getCode();
                    assertThat(code != Status.Code.UNAUTHENTICATED)
                            .as("%s accepts %s", method, credential.name())
                            .isEqualTo(credential.onAllData().contains(access));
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
}
