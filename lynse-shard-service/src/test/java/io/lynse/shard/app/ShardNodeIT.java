package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.netty.NettyChannelBuilder;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ShardGrpc;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Tests a complete node through its public port. */
class ShardNodeIT {

    private static final String DB = "\"database_name\":\"docs\"";
    private static final String COLLECTION = "{" + DB + ",\"collection_name\":\"articles\"";

    @TempDir Path directory;

    @Test
    void rowsAreFoundAndSurviveARestart() {
        try (var node = RunningNode.start(directory)) {
            addRows(node);
            assertThat(search(node)).isEqualTo("[2,\"one\"]");
        }
        try (var node = RunningNode.start(directory)) {
            assertThat(node.get("/list_databases").json().at("/params/databases").toString())
                    .isEqualTo("[\"docs\"]");
            assertThat(search(node)).isEqualTo("[2,\"one\"]");
            var head = node.post("/head", COLLECTION + "}").json().at("/params/head");
            assertThat(head.toString())
                    .isEqualTo("[[[1.0,0.0],[0.0,2.0]],[\"one\",2],[{\"n\":1},{}]]");
            assertThat(node.post("/add", COLLECTION + ",\"ids\":[2],\"vectors\":[[1,1]]}").text())
                    .contains("external id 2 already exists");
            assertThat(node.post("/add", COLLECTION + ",\"ids\":[3],\"vectors\":[[1,1]]}").status())
                    .isEqualTo(200);
        }
    }

    @Test
    void standaloneNodeExposesNoClusterConfig() {
        try (var node = RunningNode.start(directory)) {
            addRows(node);
            var config =
                    node.post("/get_collection_config", COLLECTION + "}")
                            .json()
                            .at("/params/config");
            assertThat(config.has("integer_id_routing")).isFalse();
            assertThat(config.at("/dim").intValue()).isEqualTo(2);
        }
    }

    @Test
    void healthRoutesAndMetricsDescribeTheNode() {
        try (var node = RunningNode.start(directory)) {
            addRows(node);
            assertThat(node.get("/readyz").json().at("/root_path").stringValue())
                    .isEqualTo(directory.toString());
            assertThat(node.get("/healthz").json().at("/status").stringValue()).isEqualTo("ok");
            assertThat(node.get("/").json().at("/message").stringValue())
                    .isEqualTo("LynseDB HTTP API");
            assertThat(node.get("/metrics").text())
                    .contains(
                            "lynse_rows 2.0",
                            "lynse_last_lsn 3.0",
                            "lynse_primary_epoch 1.0",
                            "lynse_role{role=\"standalone\"} 1.0");
        }
    }

    @Test
    void aFailingHealthIndicatorFailsReadinessButNotLiveness() {
        var health = new AtomicReference<>(Health.down().withDetail("path", "private").build());
        HealthIndicator indicator = health::get;
        try (var node = RunningNode.startWithBean(directory, "extra", indicator)) {
            assertThat(node.get("/readyz").status()).isEqualTo(503);
            assertThat(node.get("/readyz").text())
                    .isEqualTo(
                            "{\"status\":\"not_ready\",\"trouble\":\"health check extra failed\"}");
            assertThat(node.get("/ready").status()).isEqualTo(503);
            assertThat(node.get("/metrics").text()).contains("lynse_ready 0.0");
            assertThat(node.get("/health").json().at("/data/degraded").asBoolean()).isTrue();
            assertThat(node.get("/healthz").status()).isEqualTo(200);

            health.set(Health.up().build());
            assertThat(node.get("/readyz").status()).isEqualTo(200);
        }
    }

    @Test
    void withAKeyOnlyTheHealthPathsAreOpen() {
        Map<String, Object> key = Map.of("lynse.http.api-key", "sesame");
        try (var withoutKey = RunningNode.start(directory.resolve("a"), key, null)) {
            assertThat(List.of("/", "/healthz", "/readyz"))
                    .allSatisfy(open -> assertThat(withoutKey.get(open).status()).isEqualTo(200));
            assertThat(List.of("/list_databases", "/metrics", "/nope"))
                    .allSatisfy(
                            closed -> assertThat(withoutKey.get(closed).status()).isEqualTo(401));
        }
        try (var withKey = RunningNode.start(directory.resolve("b"), key, "sesame")) {
            assertThat(withKey.get("/list_databases").status()).isEqualTo(200);
            assertThat(withKey.get("/metrics").status()).isEqualTo(200);
            assertThat(withKey.get("/nope").status()).isEqualTo(404);
        }
    }

    @Test
    void memberServesDirectReadsButRejectsDirectWrites() {
        try (var node = RunningNode.start(directory)) {
            var view =
                    new GroupView(
                            "c",
                            new ShardGroupId("sg0"),
                            new Epoch(9),
                            1,
                            1,
                            new GroupView.Member("http://me", null),
                            List.of(),
                            "http://door:7637");
            assertThat(
                            node.context
                                    .getBean(MemberDriver.class)
                                    .probe(
                                            view,
                                            "http://me",
                                            Deadline.after(Duration.ofSeconds(60)))
                                    .rejection())
                    .isEmpty();
            var create =
                    CreateDatabase.newBuilder()
                            .setDatabase("docs")
                            .build()
                            .toByteString()
                            .asReadOnlyByteBuffer();
            node.context
                    .getBean(MemberDriver.class)
                    .write(
                            new Fence(new ShardGroupId("sg0"), new Epoch(9)),
                            EntryDecoder.parse(EntryType.CREATE_DATABASE_VALUE, 1, create),
                            RequestMemory.unbounded(),
                            Deadline.after(Duration.ofSeconds(60)))
                    .join();

            assertThat(
                            node.post("/database_exists", "{" + DB + "}")
                                    .json()
                                    .at("/params/exists")
                                    .booleanValue())
                    .isTrue();
            for (String path : List.of("/required_collection", "/create_database")) {
                String collection =
                        path.equals("/create_database") ? "" : "\"collection_name\":\"articles\",";
                var rejected =
                        node.post(
                                path,
                                "{\"database_name\":\"docs\","
                                        + collection
                                        + "\"drop_if_exists\":true}");
                assertThat(rejected.status()).as(path).isEqualTo(409);
                assertThat(rejected.text()).contains("http://door:7637");
            }

            var membership = node.context.getBean(NodeMembership.class);
            ReadContext defaultRead = ReadContext.defaults();
            membership.checkDirectRead(defaultRead);
            assertThat(defaultRead.unconfirmed())
                    .hasValueSatisfying(why ->
                            assertThat(why).contains("only its local data of shard group sg0"));
            assertThatThrownBy(() ->
                            membership.checkDirectRead(
                                    new ReadContext(
                                            ReadContext.Consistency.STRONG,
                                            ReadContext.From.PRIMARY)))
                    .hasMessageContaining("read through its coordinator at http://door:7637");
        }
    }

    @Test
    void servesGrpcOnItsOwnPort() {
        try (var node = RunningNode.start(directory)) {
            var channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", node.grpcPort())
                            .usePlaintext()
                            .build();
            var probe =
                    ShardGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(20, TimeUnit.SECONDS)
                            .probe(ProbeRequest.getDefaultInstance());
            assertThat(probe.getRole()).isEqualTo("standalone");
            assertThat(probe.getNodeId()).isNotEmpty();
            channel.shutdownNow();
        }
    }

    @Test
    void grpcListenerCanBeDisabled() {
        try (var node = RunningNode.start(directory, Map.of("lynse.grpc.enabled", false), null)) {
            assertThat(node.context.getEnvironment().getProperty("lynse.grpc.local-port")).isNull();
            assertThat(node.get("/readyz").status()).isEqualTo(200);
        }
    }

    @Test
    void reportsDirectoryInUse() {
        try (var node = RunningNode.start(directory)) {
            assertThat(node.get("/readyz").status()).isEqualTo(200);
            Throwable failed = catchThrowable(() -> RunningNode.start(directory));
            assertThat(ShardStartupException.explain(failed))
                    .contains(directory.toString())
                    .contains("in use")
                    .doesNotContain("\n");
        }
    }

    @Test
    void reportsDataDirectoryThatIsAFile() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Throwable failed = catchThrowable(() -> RunningNode.start(file));
        assertThat(ShardStartupException.explain(failed))
                .contains(file.toString())
                .doesNotContain("\n");
    }

    @Test
    void reportsHttpPortInUse() throws IOException {
        try (var occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Throwable failed =
                    catchThrowable(() ->
                            RunningNode.start(
                                    directory,
                                    Map.of("server.port", occupied.getLocalPort()),
                                    null));
            assertThat(ShardStartupException.explain(failed))
                    .contains("port " + occupied.getLocalPort() + " (HTTP)")
                    .contains("--port");
        }
    }

    @Test
    void reportsGrpcPortInUseAndClosesTheEngine() throws IOException {
        try (var occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Throwable failed =
                    catchThrowable(() ->
                            RunningNode.start(
                                    directory,
                                    Map.of("lynse.grpc.port", occupied.getLocalPort()),
                                    null));
            assertThat(ShardStartupException.explain(failed))
                    .contains("cannot listen on gRPC port " + occupied.getLocalPort())
                    .contains("--port");
        }
        try (var node = RunningNode.start(directory)) {
            assertThat(node.get("/readyz").status())
                    .as("the directory is free again")
                    .isEqualTo(200);
        }
    }

    @Test
    void reportsCorruptMembershipFile() throws IOException {
        Path file = directory.resolve("membership");
        try (var node = RunningNode.start(directory)) {
            addRows(node);
        }
        assertThat(file).exists();
        Files.writeString(
                file, "nonsense that is long enough to hold a head and the fixed part of it");
        assertThatThrownBy(() -> RunningNode.start(directory))
                .satisfies(failed ->
                        assertThat(ShardStartupException.explain(failed))
                                .contains(file.toString()));
    }

    private static void addRows(RunningNode node) {
        assertThat(node.post("/create_database", "{" + DB + "}").status()).isEqualTo(200);
        assertThat(node.post("/required_collection", COLLECTION + ",\"dim\":2}").status())
                .isEqualTo(200);
        var added =
                node.post(
                        "/add",
                        COLLECTION
                                + ",\"ids\":[\"one\",2],\"vectors\":[[1,0],[0,2]],\"fields\":[{\"n\":1},{}]}");
        assertThat(added.json().at("/params/ids").toString()).isEqualTo("[\"one\",2]");
    }

    private static String search(RunningNode node) {
        return node.post("/search", COLLECTION + ",\"vector\":[0,1]}")
                .json()
                .at("/params/items/ids")
                .toString();
    }
}
