package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Collections.CollectionClusterInfoRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks the routes that describe the server, the normalization of paths, and CORS. */
@ExtendWith(SharedServers.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceRoutesIT {
    private static final String READ = "read-key-0123456789";
    private static final String WRITE = "write-key-0123456789";
    private static final String LIMITED = "limited-key-0123456789";
    private static final String ADMIN = "admin-key-0123456789";
    private static final String ORIGIN = "https://app.example.com";
    private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";
    private static final String DEFINITION = "{'vectors': {'size': 1, 'distance': 'Dot'}}";
    private static final String CLUSTER_INFO = "qdrant.Collections/CollectionClusterInfo";

    private Server node;
    private Api anonymous;
    private Api admin;
    private int grpcPort;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Path keys = directory.resolve("keys");
        Files.writeString(
                keys,
                "app read %s\nshipper write %s\ntenant read %s databases=other\n"
                        .formatted(READ, WRITE, LIMITED));
        List<Integer> ports = FreePorts.find(3);
        grpcPort = ports.get(2);
        node =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        ports.get(0),
                        Map.of(
                                "lynse.http.api-key",
                                ADMIN,
                                "lynse.http.api-keys-file",
                                keys.toString(),
                                "lynse.qdrant.http-port",
                                ports.get(1),
                                "lynse.qdrant.grpc-port",
                                grpcPort,
                                "lynse.qdrant.require-conditions",
                                true,
                                "lynse.qdrant.cors-origins",
                                "http://localhost:3000," + ORIGIN));
        anonymous = Api.at(ports.get(1)).withTimeout(Server.TIMEOUT);
        admin = anonymous.withKey(ADMIN);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void aSettingRefusesWritesWithoutACondition() throws IOException {
        String path = "/collections/guarded";
        send(admin, "PUT", path, "{'vectors': {'size': 1, 'distance': 'Dot'}}").orFail("create");
        upsert(admin, path, 2, "[1]");

        for (String write : List.of("/points/delete", "/points/payload/clear")) {
            assertThat(send(admin, "POST", path + write, "{'filter': {}}").status()).isEqualTo(400);
        }
        assertThat(result(admin, path).path("points_count").asInt()).isEqualTo(2);

        String all = "{'filter': {'must': [{'slice': {'index': 0, 'total': 1}}]}}";
        send(admin, "POST", path + "/points/delete", all).orFail("delete");
        assertThat(result(admin, path).path("points_count").asInt(-1)).isZero();
        send(admin, "DELETE", path, "").orFail("drop");
    }

    @Test
    void aFailedRequestHasASeriesOnlyIfItFoundItsCollection() throws IOException {
        send(admin, "PUT", "/collections/found", DEFINITION).orFail("create");
        assertThat(send(admin, "POST", "/collections/invented/points/count", "{").status())
                .isEqualTo(400);
        assertThat(
                        send(
                                        admin,
                                        "POST",
                                        "/collections/found/points/query",
                                        "{'query': [1], 'using': 'x'}")
                                .status())
                .isEqualTo(400);

        await().atMost(Server.TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(admin.get("/metrics").text())
                            .contains("/points/count\",status=\"400\"");
                    assertThat(admin.get("/metrics?per_collection=true").text())
                            .contains("status=\"400\",collection=\"found\"")
                            .doesNotContain("invented");
                });
        assertThat(admin.get("/telemetry?per_collection=true").text()).doesNotContain("invented");
    }

    @Test
    void theHeartbeatAcceptsEveryKey() throws IOException {
        assertThat(anonymous.get("/cluster").status()).isEqualTo(401);
        for (String key : List.of(READ, WRITE, LIMITED)) {
            assertThat(result(anonymous.withKey(key), "/cluster").toString())
                    .isEqualTo("{\"status\":\"disabled\"}");
        }
    }

    @Test
    void reportsNeedAReadKeyWithoutLimits() throws IOException {
        for (String path : List.of("/metrics", "/telemetry/", "//cluster/telemetry")) {
            assertThat(anonymous.get(path).status()).as(path).isEqualTo(401);
            assertThat(anonymous.withKey(WRITE).get(path).status()).as(path).isEqualTo(403);
            assertThat(anonymous.withKey(LIMITED).get(path).status()).as(path).isEqualTo(403);
            assertThat(anonymous.withKey(READ).get(path).status()).as(path).isEqualTo(200);
        }
    }

    @Test
    void routesWithoutATrueAnswerAreRefusedByName() throws IOException {
        for (String path :
                List.of(
                        "/dashboard/",
                        "/collections/a/memory",
                        "/collections/a/optimizations",
                        "/telemetry?anonymize=true")) {
            ApiResponse refused = admin.get(path);
            assertThat(refused.status()).as(path).isEqualTo(400);
            assertThat(refused.text()).contains("Lynse does not support");
        }
        assertThat(send(admin, "POST", "/cluster/recover", "").status()).isEqualTo(405);
    }

    @Test
    void aClusterHasOneShardPerGroup(SharedLayouts layouts) throws IOException {
        Api rest = Api.at(layouts.equalNode().qdrantRestPort()).withTimeout(Server.TIMEOUT);
        String path = "/collections/service_shards";
        send(rest, "PUT", path, "{'vectors': {}, 'shard_number': 2}").orFail("create");
        upsert(rest, path, 100, "{}");
        send(rest, "POST", path + "/points/delete", "{'points': [1, 2, 3]}").orFail("delete");

        // These routes omit the count of a group that responds slowly.
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() -> {
                    JsonNode info = result(rest, path + "/cluster");
                    assertThat(info.at("/shard_count").asInt()).isEqualTo(EqualNode.GROUPS);
                    assertThat(info.findValuesAsString("state"))
                            .containsExactly("Active", "Active");
                    assertThat(
                                    info.findValues("points_count").stream()
                                            .mapToInt(count -> count.asInt(0))
                                            .sum())
                            .isEqualTo(97);
                    assertThat(rest.get("/metrics").text().lines())
                            .contains("collection_points{id=\"service_shards\"} 97");
                });
        assertThat(rest.get("/collections/service_none/cluster").status()).isEqualTo(404);
    }

    @Test
    void metricsAndTelemetryCountPointsAndResponses() throws IOException {
        String path = "/collections/counted";
        send(admin, "PUT", path, DEFINITION).orFail("create");
        upsert(admin, path, 5, "[1]");
        upsert(admin, path, 7, "[2]");
        try (var grpc = QdrantChannel.at(grpcPort)) {
            assertThat(grpc.status(CLUSTER_INFO, READ, clusterInfo("counted"))).isEqualTo(Code.OK);
            assertThat(grpc.status(CLUSTER_INFO, READ, clusterInfo("none")))
                    .isEqualTo(Code.NOT_FOUND);
        }

        // A response is counted after it has been sent.
        String grpcSeries = "grpc_responses_total{endpoint=\"/" + CLUSTER_INFO + "\",status=";
        String upserts = "PUT /collections/{collection_name}/points";
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(admin.get("/metrics").text().lines())
                            .contains(
                                    "collection_points{id=\"counted\"} 7",
                                    grpcSeries + "\"0\"} 1",
                                    grpcSeries + "\"5\"} 1");
                    JsonNode counted =
                            result(admin, "/telemetry?per_collection=true")
                                    .at("/requests/rest/per_collection_responses/counted");
                    assertThat(counted.path(upserts).at("/200/count").asInt(0)).isEqualTo(2);
                });
        assertThat(admin.get("/metrics?per_collection=true").text())
                .contains("collection=\"counted\"")
                .doesNotContain("collection=\"none\"");
        assertThat(admin.get("/telemetry").text()).doesNotContain("counted");
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        result(admin, "/telemetry?details_level=3")
                                                .at("/collections/collections"))
                                .filteredOn(collection ->
                                        collection.at("/id").asString().equals("counted"))
                                .extracting(collection ->
                                        collection.at("/shards/0/local/num_points").asInt(-1))
                                .containsExactly(7));
    }

    @Test
    void extraSlashesKeepTheRouteAndItsRole() throws IOException {
        Api reader = anonymous.withKey(READ);
        send(admin, "PUT", "/collections/slashes/", DEFINITION).orFail("create");
        for (String path :
                List.of(
                        "/collections/slashes/",
                        "//collections/slashes",
                        "/collections//slashes")) {
            assertThat(reader.get(path).status()).as(path).isEqualTo(200);
            assertThat(anonymous.get(path).status()).as(path).isEqualTo(401);
            assertThat(anonymous.withKey(LIMITED).get(path).status()).as(path).isEqualTo(403);
            assertThat(send(reader, "DELETE", path, "").status()).as(path).isEqualTo(403);
        }
        assertThat(anonymous.get("/healthz/").status()).isEqualTo(200);
    }

    @Test
    void anEmptyNameNeverWidensADeletion() throws IOException {
        send(admin, "PUT", "/collections/index", DEFINITION).orFail("create");

        for (String path :
                List.of(
                        "/collections/",
                        "/collections//index/",
                        "//collections//index",
                        "/collections/index/index/",
                        "/collections/index/vectors//",
                        "/collections/index/index/..",
                        "/collections/index/index/%2e%2e")) {
            assertThat(send(admin, "DELETE", path, "").status()).as(path).isEqualTo(404);
        }
        for (String otherName : List.of("index;x", "index%20")) {
            assertThat(send(admin, "DELETE", "/collections/" + otherName, "").text())
                    .contains("\"result\":false");
        }

        assertThat(admin.get("/collections/index").status()).isEqualTo(200);
    }

    @Test
    void aListedOriginPassesThePreflightWithoutAKey() throws IOException {
        ApiResponse allowed = preflight(anonymous, ORIGIN);
        assertThat(allowed.status()).isEqualTo(200);
        assertThat(allowed.headers().allValues(ALLOW_ORIGIN)).containsExactly(ORIGIN);
        assertThat(allowed.headers().allValues("Access-Control-Allow-Headers"))
                .containsExactly("api-key,content-type");

        ApiResponse other = preflight(anonymous, ORIGIN + ".example.org");
        assertThat(other.status()).isEqualTo(403);
        assertThat(other.headers().allValues(ALLOW_ORIGIN)).isEmpty();
        assertThat(preflight(node.api(), ORIGIN).headers().allValues(ALLOW_ORIGIN))
                .as("the HTTP port")
                .isEmpty();
    }

    @Test
    void theQdrantListAppliesOnlyToTheRestPort() throws IOException {
        String path = "/collections/none/points/delete";
        byte[] body = "{\"points\": [1]}".getBytes(StandardCharsets.UTF_8);
        Map<String, String> listed = Map.of("Origin", ORIGIN, "Sec-Fetch-Site", "cross-site");

        // Without a key, 401 shows that the origin was accepted.
        assertThat(anonymous.send("POST", path, listed, body).status()).isEqualTo(401);
        assertThat(admin.send("POST", path, listed, body).status()).isEqualTo(404);
        assertThat(
                        anonymous
                                .send("POST", path, Map.of("Origin", ORIGIN + ".example.org"), body)
                                .status())
                .isEqualTo(403);
        assertThat(node.api().withKey("").send("POST", "/api/v1/ingest/raw", listed, body).status())
                .isEqualTo(403);
    }

    @Test
    void aDesktopApplicationNeedsOnlyAValidKey() throws IOException {
        String path = "/collections/none";
        var valid = Map.of("Origin", "tauri://localhost", "api-key", ADMIN);
        var wrong = Map.of("Origin", "tauri://localhost", "api-key", "wrong");

        assertThat(anonymous.send("DELETE", path, valid, new byte[0]).status()).isEqualTo(200);
        assertThat(anonymous.send("DELETE", path, wrong, new byte[0]).status()).isEqualTo(401);
    }

    @Test
    void corsIsOffByDefault(SharedLayouts layouts) throws IOException {
        Api rest = Api.at(layouts.equalNode().qdrantRestPort());
        assertThat(preflight(rest, ORIGIN).headers().allValues(ALLOW_ORIGIN)).isEmpty();
    }

    @Test
    void resultsAndErrorsHaveTheCorsHeaders() throws IOException {
        assertAllowsOrigin(200, admin, "/collections");
        assertAllowsOrigin(401, anonymous, "/collections");
        assertAllowsOrigin(404, admin, "/collections/none");
        assertAllowsOrigin(400, admin, "/collections/a%2Fb");
    }

    private static void assertAllowsOrigin(int status, Api api, String path) throws IOException {
        ApiResponse response = api.send("GET", path, Map.of("Origin", ORIGIN), new byte[0]);
        assertThat(response.status()).as(path).isEqualTo(status);
        assertThat(response.headers().allValues(ALLOW_ORIGIN)).as(path).containsExactly(ORIGIN);
        assertThat(response.headers().allValues("Vary")).as(path).contains("Origin");
    }

    private static ApiResponse preflight(Api api, String origin) throws IOException {
        return api.send(
                "OPTIONS",
                "/collections/a/points",
                Map.of(
                        "Origin", origin,
                        "Access-Control-Request-Method", "PUT",
                        "Access-Control-Request-Headers", "api-key,content-type"),
                new byte[0]);
    }

    private static byte[] clusterInfo(String collection) {
        return CollectionClusterInfoRequest.newBuilder()
                .setCollectionName(collection)
                .build()
                .toByteArray();
    }

    private static void upsert(Api api, String path, int count, String vector) throws IOException {
        String points =
                IntStream.range(0, count)
                        .mapToObj(id -> "{'id': %d, 'vector': %s}".formatted(id, vector))
                        .collect(Collectors.joining(",", "{'points': [", "]}"));
        send(api, "PUT", path + "/points", points).orFail("upsert");
    }

    private static JsonNode result(Api api, String path) throws IOException {
        ApiResponse response = api.get(path);
        response.orFail(path);
        return response.json().at("/result");
    }

    private static ApiResponse send(Api api, String method, String path, String singleQuoted)
            throws IOException {
        return api.send(
                method,
                path,
                Map.of("Content-Type", "application/json"),
                singleQuoted.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
