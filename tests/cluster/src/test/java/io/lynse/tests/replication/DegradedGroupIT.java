package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.Durability;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.grpc.control.GrpcGroupMetadata;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Tests what a coordinator reports about a real group whose members diverge or cannot reach each
 * other.
 */
class DegradedGroupIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String KEY = "key-of-the-shards";

    @TempDir Path directory;

    private final GrpcGroupMetadata metadata =
            new GrpcGroupMetadata(NodeChannels.factory(KEY, Tls.NONE));

    @SuppressWarnings("NullAway.Init") // every test calls start() first
    private RealNode primary;

    @SuppressWarnings("NullAway.Init")
    private RealNode replica;

    @SuppressWarnings("NullAway.Init")
    private Server coordinator;

    @SuppressWarnings("NullAway.Init")
    private Api api;

    /**
     * Starts the cluster.
     *
     * @param primaryOwns whether the primary stores the metadata; otherwise the replica does, and
     *     the metadata stays available without the primary
     */
    private void start(Durability durability, boolean primaryOwns) {
        List<Integer> ports = FreePorts.find(2);
        primary = node(ports.getFirst());
        replica = node(ports.getLast());
        var first = new NodeAddress("127.0.0.1", ports.getFirst());
        var second =
                new ClusterConfig.Replica(
                        new NodeAddress("127.0.0.1", ports.getLast()), ReplicaState.STALE);
        var config =
                new ClusterConfig(
                        64,
                        durability,
                        List.of(new ClusterConfig.Group("sg0", first, 1, List.of(second))),
                        List.of("db"),
                        List.of(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null);
        var settings =
                new CoordinatorSettings(
                        config,
                        directory.resolve("cache.json"),
                        ApiKeys.of(KEY),
                        "c",
                        "http://127.0.0.1:1",
                        Duration.ofSeconds(5),
                        List.of(primaryOwns ? first : second.address()),
                        TIMEOUT);
        coordinator =
                Server.coordinator(
                        settings,
                        Map.of(
                                "lynse.health.interval",
                                "500ms",
                                "lynse.health.failures",
                                20,
                                "lynse.http.request-timeout",
                                "10s"));
        api = coordinator.api();
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        api.post("/required_collection", rows(Map.of("dim", 2))).status() == 200);
    }

    private RealNode node(int port) {
        var node =
                new RealNode(
                        directory.resolve("node" + port), port, metadata, UnaryOperator.identity());
        node.keys = ApiKeys.of(KEY);
        node.start();
        return node;
    }

    @AfterEach
    void stop() {
        if (coordinator != null) coordinator.close();
        replica.close();
        primary.close();
        metadata.close();
    }

    private void startInSync() {
        start(Durability.DEFAULT, true);
        awaitInSync();
    }

    @Test
    void divergenceMetricIsSetUntilReplicaIsRebuilt() throws IOException {
        startInSync();
        write(0);
        Lsn written = primary.engine().lastLsn();
        await().atMost(TIMEOUT)
                .until(() -> group().at("/rows/agreed_lsn").asLong() >= written.value());
        assertThat(divergenceMetric()).isZero();

        primary.transformMessagesTo(replica, DivergenceIT::tamper);
        write(DivergenceIT.TAMPERED_ID);
        Lsn tampered = primary.engine().lastLsn();
        // The write does not wait for an out-of-sync replica.
        await().atMost(TIMEOUT).until(() -> RealGroup.hasApplied(replica, tampered));
        primary.transformMessagesTo(replica, UnaryOperator.identity());
        await().atMost(TIMEOUT).until(() -> divergenceMetric() == 1);
        StatusProblems.assertReports(info(), ProblemCode.REPLICAS_DIVERGED, replica.uri);

        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        api.post("/cluster/rebuild", Map.of("group", "sg0", "uri", replica.uri))
                                        .status()
                                == 200);
        await().atMost(TIMEOUT).until(() -> divergenceMetric() == 0);
        awaitInSync();
        assertThat(DivergenceIT.lastVector(replica)).isEqualTo(DivergenceIT.lastVector(primary));
    }

    /**
     * Simulates a key rotation that was finished too early: the replica accepts the others' key,
     * but they reject its key.
     */
    @Test
    void reportsMemberThatCannotReachAnother() throws IOException {
        startInSync();
        restartReplica(new ApiKeys("wrong", List.of(KEY)));
        await().atMost(TIMEOUT).until(() -> group().at("/nodes/1/unreached").has(primary.uri));
        awaitProblem(
                ProblemCode.PEER_UNREACHABLE,
                replica.uri + " cannot reach " + primary.uri,
                "gRPC ports",
                "API keys");

        restartReplica(ApiKeys.of(KEY));
        awaitInSync();
        await().atMost(TIMEOUT)
                .until(() ->
                        StatusProblems.messages(info(), ProblemCode.PEER_UNREACHABLE).isEmpty());
    }

    /**
     * The dead member stays in the in-sync set, because no write may be acknowledged without it.
     */
    @Test
    void rejectsWritesAndNamesDeadMemberAtMinimumInSyncSet() throws IOException {
        startInSync();
        api.callWithRetry("/cluster/set-min-active-members", Map.of("min_active_members", 2));
        write(0);
        replica.stop();
        awaitProblem(ProblemCode.TOO_FEW_ACTIVE_MEMBERS, "1 of its 2 active members");
        assertThat(
                        api.post(
                                        "/upsert",
                                        rows(
                                                Map.of(
                                                        "ids",
                                                        List.of(1),
                                                        "vectors",
                                                        List.of(List.of(1, 0)))))
                                .text())
                .contains("waiting for " + replica.uri);
        replica.start();
        write(1);
    }

    /** Corresponds to a cluster that was formed with {@code write_mirror_replicas} set to false. */
    @Test
    void asyncReplicaFollowsButIsNotPromoted() throws IOException {
        start(new Durability(false, 1), false);
        write(0);
        awaitCaughtUp();
        assertThat(group().at("/replicas/0/state").asString()).isEqualTo("async");
        replica.stop();
        api.call("/upsert", row(1)); // a dead asynchronous replica must not fail even one attempt
        replica.start();
        awaitCaughtUp();

        primary.stop();
        awaitProblem(ProblemCode.PRIMARY_UNAVAILABLE, "force-promote");
        assertThat(group().at("/primary").asString()).isEqualTo(primary.uri);
        primary.start();
        write(2);
    }

    private void awaitCaughtUp() {
        Lsn last = primary.engine().lastLsn();
        await().atMost(TIMEOUT).until(() -> RealGroup.hasApplied(replica, last));
    }

    private void restartReplica(ApiKeys keys) {
        replica.stop();
        replica.keys = keys;
        replica.start();
    }

    /** Retries while the group is unavailable, because the request timeout is short. */
    private void write(long id) {
        var written =
                await().atMost(TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .until(
                                () -> api.post("/upsert", row(id)),
                                response -> response.status() != 503 && response.status() != 504);
        assertThat(written.status()).as(written.text()).isEqualTo(200);
    }

    private Map<String, Object> row(long id) {
        return rows(Map.of("ids", List.of(id), "vectors", List.of(List.of(id + 1, 0))));
    }

    private void awaitInSync() {
        await().atMost(TIMEOUT)
                .until(() -> group().at("/replicas/0/state").asString().equals("active"));
    }

    /** Returns the replica's {@code lynse_replica_differs} metric. */
    private double divergenceMetric() throws IOException {
        String metric = "lynse_replica_differs{group=\"sg0\",node=\"" + replica.uri + "\"} ";
        return api.get("/metrics")
                .orFail("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(metric))
                .mapToDouble(line -> Double.parseDouble(line.substring(metric.length())))
                .findFirst()
                .orElseThrow();
    }

    private JsonNode group() throws IOException {
        return info().at("/shard_groups/0");
    }

    private void awaitProblem(ProblemCode code, String... details) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> StatusProblems.assertReports(info(), code, details));
    }

    private JsonNode info() throws IOException {
        return api.clusterInfo();
    }

    private static Map<String, Object> rows(Map<String, ?> more) {
        var body = new HashMap<String, Object>(more);
        body.put("database_name", "db");
        body.put("collection_name", "c");
        return body;
    }
}
