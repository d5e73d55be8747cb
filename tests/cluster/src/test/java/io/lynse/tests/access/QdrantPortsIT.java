package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.lynse.config.settings.ApiKeys;
import io.lynse.config.settings.TlsSettings;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Certificate;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;
import io.lynse.tls.Tls;
import io.qdrant.client.grpc.Collections.CollectionOperationResponse;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.DeleteCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.CountResponse;
import io.qdrant.client.grpc.Points.UpsertPoints;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.zip.GZIPOutputStream;

/** Checks keys, roles, limits, errors, TLS and forwarding on the Qdrant-compatible ports. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QdrantPortsIT {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String READ = "read-key-0123456789";
    private static final String WRITE = "write-key-0123456789";
    private static final String ADMIN = "admin-key-0123456789";
    private static final String CAPPED = "capped-key-0123456789";
    private static final String NODE = "node-key-0123456789";
    private static final String DEFINITION = "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}";
    private static final String COUNT = "qdrant.Points/Count";
    private static final int MEGABYTE = 1 << 20;

    private Path directory;
    private Server node;
    private Api rest;
    private int grpcPort;
    private QdrantChannel grpc;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        Files.writeString(
                directory.resolve("keys"),
                """
                app read %s
                shipper write %s
                operator admin %s
                capped write %s ingest_bytes_per_second=1
                """
                        .formatted(READ, WRITE, ADMIN, CAPPED));
        List<Integer> ports = FreePorts.find(3);
        Map<String, Object> properties = qdrant(ports.get(1), ports.get(2));
        properties.put("lynse.http.json-limit", "1MB");
        properties.put("lynse.http.payload-limit", "2MB");
        node = Server.node(directory.resolve("node"), LOOPBACK, ports.get(0), properties);
        rest = Api.at(ports.get(1));
        grpcPort = ports.get(2);
        grpc = QdrantChannel.at(grpcPort);
        send(rest, ADMIN, "PUT", "/collections/items", DEFINITION).orFail("create");
    }

    @AfterAll
    void stop() {
        grpc.close();
        node.close();
    }

    @Test
    void aQuotaRefusalOverGrpcIsCountedAndHasItsDelayInTheTrailers() throws IOException {
        String upsert = "qdrant.Points/Upsert";
        assertThat(grpc.status(upsert, CAPPED, new byte[5000])).isEqualTo(Code.INVALID_ARGUMENT);

        var refusal =
                catchThrowableOfType(
                        StatusRuntimeException.class,
                        () -> grpc.call(upsert, CAPPED, new byte[0], CallOptions.DEFAULT));

        assertThat(refusal.getStatus().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        var retryAfter = Metadata.Key.of("retry-after", Metadata.ASCII_STRING_MARSHALLER);
        assertThat(Objects.requireNonNull(refusal.getTrailers()).get(retryAfter))
                .matches("[45]\\d{3}");
        assertThat(node.api().withKey(READ).get("/metrics").text())
                .contains(
                        "lynse_key_ingest_bytes_total{key=\"capped\"} 5005.0",
                        "{key=\"capped\",quota=\"ingest_bytes_per_second\"} 1.0");
    }

    @Test
    void theGrpcPortIsOpenOnceTheRestPortIs() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        Map<String, Object> properties = qdrant(ports.get(1), ports.get(2));
        try (var threads = Executors.newSingleThreadExecutor()) {
            var started =
                    threads.submit(() ->
                            Server.node(
                                    directory.resolve("starting"),
                                    LOOPBACK,
                                    ports.get(0),
                                    properties));
            try {
                await().pollInterval(Duration.ofMillis(5)).until(() -> accepts(ports.get(1)));
                assertThat(accepts(ports.get(2))).isTrue();
            } finally {
                started.get().close();
            }
        }
    }

    private static boolean accepts(int port) {
        try (var _ = new Socket(LOOPBACK, port)) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void probesNeedNoKey() throws IOException {
        for (String path : List.of("/", "/healthz", "/livez", "/readyz")) {
            assertThat(rest.get(path).status()).as(path).isEqualTo(200);
        }
        assertThat(grpc.status("qdrant.Qdrant/HealthCheck", "", new byte[0])).isEqualTo(Code.OK);
        assertThat(grpc.call("grpc.health.v1.Health/Check", "", new byte[0], CallOptions.DEFAULT))
                .as("SERVING")
                .containsExactly(8, 1);
        assertThat(grpc.status("qdrant.Qdrant/HealthCheck", "", new byte[2000]))
                .isEqualTo(Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void restKeepsItsConnectionsOpen() throws IOException {
        assertThat(rest.get("/healthz").headers().allValues("Connection")).doesNotContain("close");
    }

    @Test
    void anInvalidBatchWritesNothing() throws IOException {
        String path = "/collections/half";
        sendJson("PUT", path, "{'vectors': {'size': 1, 'distance': 'Dot', 'datatype': 'float16'}}")
                .orFail("create");
        sendJson("PUT", path + "/points", "{'points': [{'id': 1, 'vector': [1]}]}")
                .orFail("upsert");
        String deleteAnd = "{'operations': [{'delete': {'points': [1]}}, %s]}";

        assertError(
                400,
                sendJson(
                        "POST",
                        path + "/points/batch",
                        deleteAnd.formatted(
                                "{'upsert': {'points': [{'id': 2, 'vector': [1e6]}]}}")));
        assertError(
                404,
                sendJson(
                        "POST",
                        path + "/points/batch",
                        deleteAnd.formatted(
                                "{'set_payload': {'points': [1], 'payload': {'a': 1}}}")));

        assertThat(sendJson("GET", path + "/points/1", "").status()).isEqualTo(200);
    }

    @Test
    void aRowWithANativeIdCanBeScrolledAndRescored() throws IOException {
        String path = "/collections/mixed";
        sendJson("PUT", path, DEFINITION).orFail("create");
        node.api()
                .withKey(ADMIN)
                .call(
                        "/add",
                        Map.of(
                                "database_name",
                                "qdrant",
                                "collection_name",
                                "mixed",
                                "ids",
                                List.of("doc-1"),
                                "vectors",
                                List.of(List.of(1, 2))));

        ApiResponse page = sendJson("POST", path + "/points/scroll", "{'offset': 'doc-1'}");
        ApiResponse best =
                sendJson(
                        "POST",
                        path + "/points/query",
                        "{'prefetch': {'query': [1, 0]}, 'query': [0, 1]}");

        assertThat(page.json().at("/result/points/0/id").asString(""))
                .as(page.text())
                .isEqualTo("doc-1");
        assertThat(best.json().at("/result/points/0/id").asString(""))
                .as(best.text())
                .isEqualTo("doc-1");
        assertError(400, sendJson("POST", path + "/points/scroll", "{'offset': 'doc-2'}"));
    }

    private ApiResponse sendJson(String method, String path, String singleQuoted)
            throws IOException {
        return send(rest, ADMIN, method, path, singleQuoted.replace('\'', '"'));
    }

    @Test
    void restChecksKeysAndRoles() throws IOException {
        assertError(401, rest.get("/collections"));
        assertError(401, send(rest, "wrong", "GET", "/collections", ""));
        assertThat(rest.withKey(READ).get("/collections/%69tems").status()).isEqualTo(200);
        assertError(403, send(rest, WRITE, "GET", "/collections", ""));
        String points = "{\"points\": [{\"id\": 1, \"vector\": [1, 2]}]}";
        assertError(403, send(rest, READ, "PUT", "/collections/items/points", points));
        send(rest, WRITE, "PUT", "/collections/items/points", points).orFail("upsert");
        String byFilter = "{\"filter\": {\"must\": [{\"has_id\": [99]}]}}";
        assertError(403, send(rest, WRITE, "POST", "/collections/items/points/delete", byFilter));
        send(rest, ADMIN, "POST", "/collections/items/points/delete", byFilter).orFail("delete");
        assertError(403, send(rest, WRITE, "DELETE", "/collections/items", ""));
        assertThat(send(node.api(), ADMIN, "GET", "/metrics", "").status())
                .as("the HTTP port ignores api-key")
                .isEqualTo(401);
    }

    @Test
    void grpcChecksKeysAndRoles() throws IOException {
        double unauthorized = unauthorizedRequests();
        assertThat(grpc.status(COUNT, "", count("items"))).isEqualTo(Code.UNAUTHENTICATED);
        await().atMost(Server.TIMEOUT).until(() -> unauthorizedRequests() > unauthorized);
        assertThat(grpc.status(COUNT, "wrong", count("items"))).isEqualTo(Code.UNAUTHENTICATED);
        assertThat(grpc.status(COUNT, WRITE, count("items"))).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(
                        CountResponse.parseFrom(
                                        grpc.call(COUNT, READ, count("items"), CallOptions.DEFAULT))
                                .getTime())
                .isPositive();
        assertThat(grpc.status("qdrant.Points/Upsert", READ, upsert(1, 1)))
                .isEqualTo(Code.PERMISSION_DENIED);
        assertThat(grpc.status("qdrant.Collections/Delete", WRITE, delete("items")))
                .isEqualTo(Code.PERMISSION_DENIED);
        assertThat(
                        node.api()
                                .withKey(READ)
                                .metric("lynse_http_route_seconds_count{route=\"" + COUNT + "\"}"))
                .isPositive();
    }

    @Test
    void eachPortServesOnlyItsOwnRoutes() throws IOException {
        for (String path :
                List.of(
                        "/list_databases",
                        "/console/",
                        "/meters",
                        "/api/v1/status",
                        "/_cluster/health",
                        "/x")) {
            assertError(404, send(rest, READ, "GET", path, ""));
        }
        for (String path :
                List.of(
                        "/search",
                        "/_bulk",
                        "/v1/logs",
                        "/internal/grpc/lynse.v1.Shard/Probe",
                        "/" + COUNT)) {
            assertError(404, send(rest, NODE, "POST", path, "{}"));
        }
        assertThat(node.api().withKey(ADMIN).get("/collections/items").status()).isEqualTo(404);
        assertThat(grpc.status("lynse.v1.Shard/Probe", NODE, new byte[0]))
                .isEqualTo(Code.UNIMPLEMENTED);
        assertError(415, send(Api.at(grpcPort), READ, "GET", "/collections", ""));
    }

    @Test
    void restErrorsOfEveryLayerHaveQdrantsShape() throws IOException {
        String count = "/collections/items/points/count";
        assertError(400, send(rest, READ, "GET", "/collections/a%2Fb", ""));
        ApiResponse oversized = send(rest, "k".repeat(70_000), "GET", "/collections", "");
        assertError(431, oversized);
        assertThat(oversized.headers().firstValue("Connection")).contains("close");
        assertError(400, send(rest, READ, "POST", count, "{"));
        assertError(400, send(rest, READ, "GET", "/snapshots", ""));
        assertError(404, send(rest, READ, "GET", "/collections/missing", ""));
        assertError(409, send(rest, ADMIN, "PUT", "/collections/items", DEFINITION));
        assertError(413, send(rest, READ, "POST", count, " ".repeat(MEGABYTE) + "{}"));
        Api reader = rest.withKey(READ);
        Map<String, String> gzip = Map.of("Content-Encoding", "gzip");
        assertThat(
                        reader.send("POST", count + "?timeout=5&consistency=all", gzip, gzip("{}"))
                                .status())
                .isEqualTo(200);
        assertError(413, reader.send("POST", count, gzip, gzip(" ".repeat(MEGABYTE) + "{}")));
        assertError(415, reader.send("POST", count, Map.of("Content-Encoding", "br"), new byte[1]));
    }

    @Test
    void restErrorsOfCollectionsHaveQdrantsStatus() throws IOException {
        assertError(404, send(rest, ADMIN, "DELETE", "/collections/missing/vectors/a", ""));
        assertError(422, send(rest, READ, "GET", "/collections/" + "n".repeat(256), ""));
        String alias =
                """
                {"actions": [{"create_alias": {"alias_name": "live", "collection_name": "items"}}]}
                """;
        send(rest, ADMIN, "POST", "/collections/aliases", alias).orFail("alias");
        assertError(400, send(rest, ADMIN, "PUT", "/collections/live", DEFINITION));
    }

    @Test
    void grpcErrorsHaveTheirStatus() {
        assertThat(grpc.status(COUNT, READ, count("missing"))).isEqualTo(Code.NOT_FOUND);
        assertThat(grpc.status(COUNT, READ, count("é".repeat(50_000))))
                .isIn(Code.NOT_FOUND, Code.INVALID_ARGUMENT);
        assertThat(grpc.status(COUNT, READ, new byte[] {10, 9, 1}))
                .isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(grpc.status("qdrant.Collections/Create", ADMIN, create("items")))
                .isEqualTo(Code.ALREADY_EXISTS);
        // A field that a later client adds: number 15, a varint.
        byte[] newer = Arrays.copyOf(count("items"), count("items").length + 2);
        newer[newer.length - 2] = 15 << 3;
        assertThat(grpc.status(COUNT, READ, newer)).isEqualTo(Code.INVALID_ARGUMENT);
        CallOptions gzip = CallOptions.DEFAULT.withCompression("gzip");
        assertThat(grpc.status(COUNT, READ, count("items"), gzip)).isEqualTo(Code.OK);
        byte[] large = count("x".repeat(3 * MEGABYTE));
        assertThat(grpc.status(COUNT, READ, large)).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(grpc.status(COUNT, READ, large, gzip)).isEqualTo(Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void oneConnectionCarriesManySmallLargeAndRejectedCalls() throws Exception {
        byte[] large = upsert(100, 10_000);
        for (int i = 0; i < 3; i++) {
            assertThat(grpc.status("qdrant.Points/Upsert", WRITE, large)).isEqualTo(Code.OK);
        }
        for (int i = 0; i < 30; i++) {
            assertThat(grpc.status("qdrant.Points/Upsert", "", large))
                    .isEqualTo(Code.UNAUTHENTICATED);
        }
        Callable<Code> small = () -> grpc.status("qdrant.Collections/List", READ, new byte[0]);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(Collections.nCopies(600, small))) {
                assertThat(result.get()).isEqualTo(Code.OK);
            }
        }
    }

    @Test
    void bothPortsUseTheCertificate() throws IOException {
        Certificate own = Certificate.generate(directory, "own");
        List<Integer> ports = FreePorts.find(3);
        Map<String, Object> properties = qdrant(ports.get(1), ports.get(2));
        properties.put("lynse.tls.certificate", own.certificate().toString());
        properties.put("lynse.tls.private-key", own.privateKey().toString());
        Tls client = Tls.of(new TlsSettings(null, null, own.certificate(), false));
        try (var _ = Server.node(directory.resolve("secure"), LOOPBACK, ports.get(0), properties);
                var secure = QdrantChannel.at(ports.get(2), client.client());
                var plain = QdrantChannel.at(ports.get(2))) {
            Api https =
                    new Api("https://127.0.0.1:" + ports.get(1), READ).trusting(client.context());
            assertThat(https.get("/collections").status()).isEqualTo(200);
            assertThat(secure.status("qdrant.Collections/List", READ, new byte[0]))
                    .isEqualTo(Code.OK);
            assertThat(plain.status("qdrant.Collections/List", READ, new byte[0]))
                    .isNotEqualTo(Code.OK);
        }
    }

    @Test
    void aPortInUseIsNamedWithItsFlag() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Map<String, Object> properties = qdrant(ports.get(1), taken.getLocalPort());
            assertThatThrownBy(() ->
                            Server.node(
                                    directory.resolve("conflict"),
                                    LOOPBACK,
                                    ports.get(0),
                                    properties))
                    .rootCause()
                    .hasMessageContainingAll("port " + taken.getLocalPort(), "--qdrant-grpc-port");
        }
    }

    @Test
    void aStandbyForwardsToALeaderWithoutThePortsAndAMemberRefusesThem() throws IOException {
        List<Integer> ports = FreePorts.find(7);
        Path data = directory.resolve("member");
        Map<String, Object> ofMember = qdrant(ports.get(1), ports.get(2));
        try (Server member = Server.node(data, LOOPBACK, ports.get(0), ofMember)) {
            Path file = ClusterJson.write(directory, List.of(member.api().base()));
            ClusterConfig config = ClusterConfigFile.read(file);
            try (Server leader = coordinator(config, ports.get(3), keys())) {
                leader.api()
                        .withKey(NODE)
                        .callWithRetry("/create_database", Map.of("database_name", "a"));
                try (var _ = coordinator(config, ports.get(4), qdrant(ports.get(5), ports.get(6)));
                        var channel = QdrantChannel.at(ports.get(6))) {
                    checkForwarding(Api.at(ports.get(5)), channel);
                }
            }
            assertError(409, send(Api.at(ports.get(1)), READ, "GET", "/collections", ""));
        }
        assertThatThrownBy(() -> Server.node(data, LOOPBACK, ports.get(0), ofMember))
                .rootCause()
                .hasMessageContaining("--qdrant-http-port");
    }

    private static void checkForwarding(Api standby, QdrantChannel channel) throws IOException {
        await().atMost(Server.TIMEOUT).until(() -> standby.get("/readyz").status() == 200);
        assertError(403, send(standby, WRITE, "PUT", "/collections/one", DEFINITION));
        send(standby, ADMIN, "PUT", "/collections/one", DEFINITION).orFail("create");
        String newerSetting = "{\"require_tenant_filter\":true}";
        send(
                        standby,
                        ADMIN,
                        "PATCH",
                        "/collections/one",
                        "{\"strict_mode_config\":" + newerSetting + "}")
                .orFail("update");
        assertThat(send(standby, READ, "GET", "/collections/one", "").orFail("describe").text())
                .contains(newerSetting);
        assertError(409, send(standby, ADMIN, "PUT", "/collections/one", DEFINITION));
        send(
                        standby,
                        ADMIN,
                        "PUT",
                        "/collections/one/index",
                        "{\"field_name\": \"a\", \"field_schema\": \"keyword\"}")
                .orFail("index");
        byte[] created =
                channel.call(
                        "qdrant.Collections/Create", ADMIN, create("two"), CallOptions.DEFAULT);
        assertThat(CollectionOperationResponse.parseFrom(created).getResult()).isTrue();
        assertThat(channel.status("qdrant.Collections/Create", ADMIN, create("two")))
                .isEqualTo(Code.ALREADY_EXISTS);
        assertThat(channel.status("qdrant.Collections/Delete", ADMIN, delete("two")))
                .isEqualTo(Code.OK);
        assertThat(channel.status(COUNT, READ, count("two"))).isEqualTo(Code.NOT_FOUND);
    }

    private Server coordinator(ClusterConfig config, int port, Map<String, Object> properties) {
        properties.putAll(Map.of("server.address", LOOPBACK, "server.port", port));
        return Server.coordinator(
                new CoordinatorSettings(
                        config,
                        directory.resolve(port + ".json"),
                        ApiKeys.of(NODE),
                        "c" + port,
                        Api.at(port).base(),
                        Duration.ofSeconds(30),
                        config.owners(),
                        Server.TIMEOUT),
                properties);
    }

    private Map<String, Object> keys() {
        return new HashMap<>(
                Map.of(
                        "lynse.http.api-key",
                        NODE,
                        "lynse.http.api-keys-file",
                        directory.resolve("keys").toString()));
    }

    private Map<String, Object> qdrant(int http, int rpc) {
        Map<String, Object> properties = keys();
        properties.putAll(Map.of("lynse.qdrant.http-port", http, "lynse.qdrant.grpc-port", rpc));
        return properties;
    }

    private double unauthorizedRequests() throws IOException {
        return node.api()
                .withKey(READ)
                .metric("lynsedb_http_request_errors_by_kind_total{kind=\"unauthorized\"}");
    }

    private static ApiResponse send(Api api, String key, String method, String path, String body)
            throws IOException {
        return api.send(
                method,
                path,
                Map.of("api-key", key, "Content-Type", "application/json"),
                body.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertError(int status, ApiResponse response) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.json().propertyNames())
                .as("%s", response)
                .containsExactly("status", "time");
        assertThat(response.json().at("/status/error").asString()).isNotEmpty();
    }

    private static byte[] gzip(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static byte[] count(String collection) {
        return CountPoints.newBuilder().setCollectionName(collection).build().toByteArray();
    }

    private static byte[] delete(String collection) {
        return DeleteCollection.newBuilder().setCollectionName(collection).build().toByteArray();
    }

    private static byte[] create(String collection) {
        var request = CreateCollection.newBuilder().setCollectionName(collection);
        request.getVectorsConfigBuilder().getParamsBuilder().setSize(2).setDistance(Distance.Dot);
        return request.build().toByteArray();
    }

    private static byte[] upsert(int points, int payloadChars) {
        var request = UpsertPoints.newBuilder().setCollectionName("items");
        var text = Value.newBuilder().setStringValue("x".repeat(payloadChars)).build();
        for (int id = 0; id < points; id++) {
            var point = request.addPointsBuilder().putPayload("text", text);
            point.getIdBuilder().setNum(id);
            point.getVectorsBuilder().getVectorBuilder().getDenseBuilder().addData(1).addData(id);
        }
        return request.build().toByteArray();
    }
}
