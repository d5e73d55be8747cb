package io.lynse.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.app.controller.AuditedOperation;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.http.app.HttpApi;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Tests a fully wired coordinator whose only shard node is down. The coordinator starts from its
 * metadata cache.
 */
class CoordinatorNodeIT {

    @TempDir private static Path directory;

    private static volatile Health extraHealth = Health.up().build();
    private static int shardPort;
    private static ConfigurableApplicationContext coordinator;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws IOException {
        try (var free = new ServerSocket(0)) {
            shardPort = free.getLocalPort();
        }
        var cluster =
                ClusterConfigFile.parse(
                        directory.resolve("cluster.json"),
                        """
                        {"databases": ["db"], "bucket_count": 8, "shard_groups": [{"primary": "http://127.0.0.1:%d"}]}\
                        """
                                .formatted(shardPort));
        try (var cache = StateFile.open(directory.resolve("state.json"))) {
            cache.write(cluster.firstImage("cluster"));
        }
        var settings =
                new CoordinatorSettings(
                        cluster,
                        directory.resolve("state.json"),
                        ApiKeys.NONE,
                        "c",
                        "http://c:7637",
                        Duration.ofSeconds(5),
                        cluster.inferredOwners(),
                        Duration.ofSeconds(60));
        var application =
                HttpApi.application(
                        CoordinatorNode.class,
                        Map.of(
                                "server.port",
                                0,
                                "lynse.http.api-key",
                                "sesame",
                                "lynse.health.interval",
                                "100ms",
                                "lynse.health.failures",
                                2));
        HealthIndicator extra = () -> extraHealth;
        application.addInitializers(
                context -> context.getBeanFactory().registerSingleton("extra", extra));
        coordinator = CoordinatorNode.start(application, settings);
    }

    @AfterAll
    static void stop() {
        coordinator.close();
    }

    @Test
    void unauthenticatedRoutesUseTheEnvelope() {
        assertThat(get("/", "").at("/params/message").asString())
                .isEqualTo("LynseDB cluster coordinator");
        assertThat(get("/healthz", "").at("/params/status").asString()).isEqualTo("healthy");
    }

    /** The coordinator is ready although its only shard node is down. */
    @Test
    void readinessDependsOnNoPeer() {
        await().until(() -> send("/readyz", "").statusCode() == 200);
        assertThat(get("/readyz", "").at("/params/status").asString()).isEqualTo("ready");
    }

    @Test
    void aFailingHealthIndicatorFailsReadinessButNotLiveness() {
        await().until(() -> send("/readyz", "").statusCode() == 200);
        extraHealth = Health.outOfService().withDetail("trouble", "maintenance").build();
        try {
            var response = send("/readyz", "");
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.body())
                    .isEqualTo("{\"status\":\"not_ready\",\"trouble\":\"maintenance\"}");
            assertThat(send("/healthz", "").statusCode()).isEqualTo(200);
        } finally {
            extraHealth = Health.up().build();
        }
        assertThat(send("/readyz", "").statusCode()).isEqualTo(200);
    }

    @Test
    void otherRoutesRequireTheApiKey() {
        for (String path : List.of("/cluster_info", "/coordinator_status", "/metrics")) {
            assertThat(send(path, "").statusCode()).isEqualTo(401);
        }
    }

    @Test
    void clusterInfoCanCountTheCollectionsInsteadOfListingThem() {
        JsonNode params = get("/cluster_info?collections=false", "sesame").at("/params");
        assertThat(params.has("collections")).isFalse();
        assertThat(params.path("collection_count").asInt(-1))
                .isEqualTo(get("/cluster_info", "sesame").at("/params/collections").size());
    }

    @Test
    void clusterInfoShowsMetadataNodesAndDegradedReasons() {
        JsonNode params = get("/cluster_info?tables=false", "sesame").at("/params");
        assertThat(params.at("/format").asString()).isEqualTo("lynsedb-cluster-state");
        assertThat(params.at("/databases/0").asString()).isEqualTo("db");
        assertThat(params.at("/shard_groups/0/primary").asString())
                .isEqualTo("http://127.0.0.1:" + shardPort);
        assertThat(params.at("/shard_groups/0/primary_epoch").asInt()).isOne();
        assertThat(params.at("/shard_groups/0/leads").asBoolean()).isFalse();
        assertThat(params.at("/shard_groups/0/nodes/0/state").asString())
                .isIn("suspect", "unhealthy");
        assertThat(params.at("/degraded").asBoolean()).isTrue();
        assertThat(params.at("/degraded_reasons/0").asString()).contains("sg0");
        assertThat(params.at("/degraded_codes/0").asString()).isEqualTo("primary_unavailable");
        assertThat(params.at("/shard_groups/0/reason_code").asString())
                .isEqualTo("primary_unavailable");
    }

    @Test
    void rejectsQueryParameterOfWrongType() {
        HttpResponse<String> response = send("/cluster_info?tables=abc", "sesame");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(json(response).at("/error").asString()).contains("tables", "abc");
    }

    @Test
    void coordinatorStatusDescribesTheMetadataOwners() {
        JsonNode params = get("/coordinator_status", "sesame").at("/params");
        assertThat(params.at("/role").asString()).isEqualTo("single");
        assertThat(params.at("/coordinator_id").asString()).isEqualTo("c");
        assertThat(params.at("/coordinator_uri").asString()).isEqualTo("http://c:7637");
        assertThat(params.at("/metadata/mode").asString()).isEqualTo("single");
        assertThat(params.at("/metadata/replicated").asBoolean()).isFalse();
        assertThat(params.at("/metadata/owners/0").asString())
                .isEqualTo("http://127.0.0.1:" + shardPort);
        assertThat(params.at("/metadata/rpc_client").asString()).isEqualTo("grpc");
        assertThat(params.at("/metadata/cache_path").asString())
                .isEqualTo(directory.resolve("state.json").toString());
        assertThat(params.at("/metadata/configured_owners/0").asString())
                .isEqualTo("http://127.0.0.1:" + shardPort);
        await().untilAsserted(() -> {
            JsonNode metadata = get("/coordinator_status", "sesame").at("/params/metadata");
            assertThat(metadata.at("/decides").asBoolean()).isFalse();
            assertThat(metadata.at("/healthy_owners").asInt()).isZero();
            assertThat(metadata.at("/degraded").asBoolean()).isTrue();
            assertThat(metadata.at("/owner_states/0/error").asString())
                    .contains("cannot be reached");
            assertThat(metadata.at("/degraded_reasons/0").asString()).contains("1 of 1");
            assertThat(metadata.at("/degraded_codes/0").asString()).isEqualTo("metadata_no_quorum");
            assertThat(get("/cluster_info", "sesame").at("/params/degraded_codes").toString())
                    .contains("metadata_no_quorum");
        });
    }

    @Test
    void metricsCoverOwnersGroupsNodesAndBreakers() {
        await().untilAsserted(() ->
                assertThat(send("/metrics", "sesame").body())
                        .contains(
                                "lynse_meta_owners 1.0",
                                "lynse_meta_owners_healthy 0.0",
                                "lynse_meta_decides 0.0",
                                "lynse_group_leads{group=\"sg0\"} 0.0",
                                "lynse_node_healthy{group=\"sg0\",node=\"http://127.0.0.1:"
                                        + shardPort
                                        + "\"} 0.0",
                                "resilience4j_circuitbreaker_state{name=\"http://127.0.0.1:"
                                        + shardPort
                                        + "\""));
    }

    @Test
    void reportsUnreachableOwners() {
        await().untilAsserted(() -> {
            JsonNode metadata = get("/coordinator_status", "sesame").at("/params/metadata");
            assertThat(metadata.at("/degraded").asBoolean()).isTrue();
            assertThat(metadata.at("/degraded_reasons").toString())
                    .contains("no metadata owner responds");
        });
        assertThat(send("/metrics", "sesame").body()).contains("lynse_metadata_degraded 1.0");
    }

    @Test
    void rejectsMalformedOwnerList() {
        HttpResponse<String> response =
                post("/cluster/change-owners", "{\"owners\": [\"http://a:1\", \"nonsense\"]}");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(json(response).at("/error").asString()).contains("owners[1]", "nonsense");
        assertThat(post("/cluster/change-owners", "{\"owners\": \"http://a:1\"}").statusCode())
                .isEqualTo(400);
        assertThat(post("/cluster/change-owners", "{}").body()).contains("missing field");
    }

    /**
     * Runs the commands concurrently, because each one waits for a leader before it is validated.
     */
    @Test
    void operatorCommandsRequireTheApiKeyAndValidFields() throws Exception {
        var commands =
                List.of(
                        "switchover",
                        "add-replica",
                        "remove-replica",
                        "mark-stale",
                        "rebuild",
                        "move",
                        "force-promote");
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> minimum = callers.submit(() -> assertRejectsInvalidMinimum());
            for (Future<?> each :
                    commands.stream()
                            .map(command ->
                                    callers.submit(() -> assertRejectsInvalidRequests(command)))
                            .toList()) {
                each.get();
            }
            minimum.get();
        }
    }

    private static void assertRejectsInvalidMinimum() {
        String path = "/cluster/set-min-active-members";
        assertThat(postAs("not the key", path, "{\"min_active_members\": 1}").statusCode())
                .isEqualTo(401);
        Map.of(
                        "{}", "missing field `min_active_members`",
                        "{\"min_active_members\": -1}", "min_active_members must be at least 1: -1",
                        "{\"min_active_members\": 1.5}", "min_active_members: invalid type")
                .forEach((body, expected) -> {
                    HttpResponse<String> rejected = post(path, body);
                    assertThat(rejected.statusCode()).as(body).isEqualTo(400);
                    assertThat(rejected.body()).as(body).contains(expected);
                });
    }

    private static void assertRejectsInvalidRequests(String command) {
        String path = "/cluster/" + command;
        assertThat(postAs("not the key", path, "{\"group\": \"sg0\"}").statusCode()).isEqualTo(401);
        HttpResponse<String> empty = post(path, "{}");
        assertThat(empty.statusCode()).as(command).isEqualTo(400);
        assertThat(empty.body()).as(command).contains("missing field", "group");
        assertThat(post(path, "{\"group\": \" \"}").statusCode()).as(command).isEqualTo(400);
        String address =
                command.equals("move")
                        ? "from"
                        : command.equals("switchover") || command.equals("force-promote")
                                ? "to"
                                : "uri";
        HttpResponse<String> nonsense =
                post(path, "{\"group\": \"sg0\", \"" + address + "\": \"nonsense\"}");
        assertThat(nonsense.statusCode()).as(command).isEqualTo(400);
        assertThat(json(nonsense).at("/error").asString())
                .as(command)
                .contains(address + ": ", "nonsense");
        assertThat(post(path, "{\"group\": \"sg0\", \"adress\": \"http://a:1\"}").body())
                .as(command)
                .contains("unknown field `adress`");
    }

    /** A failed command may have changed something, so it must appear in the audit log. */
    @Test
    void auditsFailedOperatorCommands() {
        var logger = (Logger) LoggerFactory.getLogger(AuditedOperation.class);
        var appender = new ListAppender<ILoggingEvent>();
        appender.start();
        logger.addAppender(appender);
        try {
            assertThat(
                            post("/cluster/change-owners", "{\"owners\": [\"http://a:1\"]}")
                                    .statusCode())
                    .isEqualTo(503);
        } finally {
            logger.detachAppender(appender);
        }
        assertThat(appender.list)
                .extracting(event -> event.getKeyValuePairs().toString())
                .satisfiesExactly(
                        begun -> assertThat(begun).contains("change_owners", "http://a:1", "begun"),
                        failed ->
                                assertThat(failed)
                                        .contains("change_owners", "http://a:1", "failed: "));
    }

    @Test
    void metadataChangeFailsWith503AndNamesTheOwners() {
        // Retried, because a call that times out before it fails has a different message.
        await().untilAsserted(() -> {
            HttpResponse<String> response =
                    post(
                            "/required_collection",
                            "{\"database_name\": \"db\", \"collection_name\":"
                                    + " \"c\", \"dim\": 2}");
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(json(response).at("/error").asString())
                    .contains(
                            "the metadata owners have no quorum (http://127.0.0.1:"
                                    + shardPort
                                    + " cannot be reached",
                            "no process is listening",
                            "continue",
                            "1 of 1")
                    .doesNotContain("io exception", "finishConnect", ": /127.0.0.1");
        });
    }

    private static JsonNode get(String path, String key) {
        HttpResponse<String> response = send(path, key);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(json(response).at("/status").asString()).isEqualTo("success");
        return json(response);
    }

    private static JsonNode json(HttpResponse<String> response) {
        return JsonMapper.shared().readTree(response.body());
    }

    private static HttpResponse<String> send(String path, String key) {
        return execute(request(path, key).build());
    }

    private static HttpResponse<String> post(String path, String body) {
        return postAs("sesame", path, body);
    }

    private static HttpResponse<String> postAs(String key, String path, String body) {
        return execute(
                request(path, key)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build());
    }

    private static HttpRequest.Builder request(String path, String key) {
        String port = coordinator.getEnvironment().getRequiredProperty("local.server.port");
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        if (!key.isEmpty()) request.header("Authorization", "Bearer " + key);
        return request;
    }

    private static HttpResponse<String> execute(HttpRequest request) {
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError(failed);
        }
    }
}
