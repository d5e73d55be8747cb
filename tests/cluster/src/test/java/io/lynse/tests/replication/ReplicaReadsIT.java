package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.PointsGrpc;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;

/**
 * Two equal nodes hold one shard group. The counter of a node's coordinator shows which reads the
 * replica has served. A busy machine can move any read, so such claims are retried.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class ReplicaReadsIT {
    private static final String HEADER = "X-Lynse-Read-From";
    private static final String POINTS =
            "\"database_name\": \"qdrant\", \"collection_name\": \"points\"";

    private final List<EqualNode> nodes = new ArrayList<>();
    private final Random random = new Random(1);
    private EqualNode primary;
    private EqualNode replica;
    private int written;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        primary = startNode(directory, "a");
        replica = startNode(directory, "b");
        eventually()
                .ignoreExceptions()
                .untilAsserted(() ->
                        send(
                                        qdrant(primary),
                                        "PUT",
                                        "/collections/points",
                                        "{\"vectors\": {\"size\": 2, \"distance\":"
                                                + " \"Euclid\"}}")
                                .orFail("create"));
        writePoint();
        writeEvent();
        eventually().ignoreExceptions().until(() -> replicaReads(replica, this::countPoints) > 0);
    }

    private EqualNode startNode(Path directory, String id) throws IOException {
        List<Integer> ports = FreePorts.find(4);
        boolean isSeed = nodes.isEmpty();
        Path config =
                Files.writeString(
                        directory.resolve(id + ".yaml"),
                        """
                        qdrant: {http_port: %d, grpc_port: %d}
                        cluster:
                          node_id: %s
                          roles: [%s]
                          seeds: ["127.0.0.1:%d"]
                          grpc_port: %d
                          groups: 1
                          replication_factor: 2
                        """
                                .formatted(
                                        ports.get(2),
                                        ports.get(3),
                                        id,
                                        isSeed ? "meta, ingest, query" : "ingest, query",
                                        isSeed ? ports.get(1) : primary.clusterPort(),
                                        ports.get(1)));
        Server server =
                Server.equalNode(
                        config,
                        directory.resolve(id),
                        "127.0.0.1",
                        ports.get(0),
                        Map.of("lynse.health.failures", 60));
        nodes.add(new EqualNode(server, ports.get(1), ports.get(2), ports.get(3)));
        return nodes.getLast();
    }

    @AfterAll
    void stop() {
        nodes.reversed().forEach(EqualNode::close);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "false | POST | /search_range | {"
                        + POINTS
                        + ", \"vector\": [1, 2], \"threshold\": 9}",
                "true  | POST | /collections/points/points/query | {\"query\": [1, 2]}",
                "false | POST | /head | {" + POINTS + "}",
                "true  | POST | /collections/points/points/scroll | {}",
                "false | POST | /api/v1/query | {\"q\": \"from main\"}",
                "false | POST | /api/v1/query/stream | {\"q\": \"from main\"}",
                "false | GET  | /api/v1/histogram | ''",
                "false | GET  | /api/v1/fields | ''",
                "false | GET  | /loki/api/v1/labels | ''"
            })
    void everyApiReadsFromTheReplicaByDefault(
            boolean isQdrant, String method, String path, String body) throws IOException {
        Api api = isQdrant ? qdrant(replica) : replica.api();
        for (String option : List.of("", "?read_from=any")) {
            awaitServedByReplica(() -> send(api, method, path + option, body).orFail(path));
        }
        assertServedByPrimary(
                () -> send(api, method, path + "?read_from=primary", body).orFail(path));
        ApiResponse refused = send(api, method, path + "?read_from=nearest", body);
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("read_from");
    }

    @Test
    void aLogQueryTakesTheOptionFromItsBodyOrAHeader() {
        String loki =
                "/loki/api/v1/query_range?query=" + URLEncoder.encode("{index=\"main\"}", UTF_8);
        Api api = replica.api();
        awaitServedByReplica(() -> api.get(loki).orFail(loki));
        assertServedByPrimary(
                () -> api.send("GET", loki, Map.of(HEADER, "primary"), new byte[0]).orFail(loki));
        assertServedByPrimary(() ->
                api.post("/api/v1/query", Map.of("q", "from main", "read_from", "primary"))
                        .orFail("query"));
    }

    @Test
    void grpcTakesTheOptionFromItsMetadata() {
        ManagedChannel channel =
                ManagedChannelBuilder.forAddress("127.0.0.1", replica.qdrantGrpcPort())
                        .usePlaintext()
                        .build();
        try {
            var count = CountPoints.newBuilder().setCollectionName("points").build();
            var points = PointsGrpc.newBlockingStub(channel);
            var headers = new Metadata();
            headers.put(Metadata.Key.of(HEADER, Metadata.ASCII_STRING_MARSHALLER), "primary");
            var fromPrimary =
                    points.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
            awaitServedByReplica(() -> points.count(count));
            assertServedByPrimary(() -> fromPrimary.count(count));
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void theReplicaReturnsEveryAcknowledgedRowAndEvent() throws Exception {
        long rowReads = 0;
        long eventReads = 0;
        long points = countPoints();
        long events = countEvents();
        for (int round = 1; rowReads < 20 || eventReads < 20; round++) {
            assertThat(round).as("the replica serves too few reads").isLessThan(5_000);
            long added = round;
            writePoint();
            rowReads +=
                    replicaReads(
                            replica, () -> assertThat(countPoints()).isEqualTo(points + added));
            writeEvent();
            eventReads +=
                    replicaReads(
                            replica, () -> assertThat(countEvents()).isEqualTo(events + added));
        }
    }

    @Test
    void aNodePrefersItsOwnMember() {
        eventually()
                .untilAsserted(() -> {
                    for (int i = 0; i < 20; i++)
                        assertThat(replicaReads(replica, this::countPoints)).isOne();
                });
    }

    @Test
    void aDeletionFindsItsEventsOnThePrimary() {
        var deletion = Map.of("q", "from main absent | delete", "dry_run", true);
        assertServedByPrimary(() -> replica.api().post("/api/v1/query", deletion).orFail("delete"));
    }

    @Test
    void thePagesOfASearchStayOnTheNodeThatReceivesThem() throws IOException {
        var graph = Map.<String, Object>of("database_name", "qdrant", "collection_name", "graph");
        send(
                        qdrant(primary),
                        "PUT",
                        "/collections/graph",
                        "{\"vectors\": {\"size\": 2, \"distance\": \"Euclid\"}}")
                .orFail("create");
        send(
                        qdrant(primary),
                        "PUT",
                        "/collections/graph/points?wait=true",
                        "{\"points\": [{\"id\": 1, \"vector\": [1, 2]}]}")
                .orFail("upsert");
        primary.api()
                .call("/build_index", RequestBodies.merge(graph, Map.of("index_mode", "HNSW-L2")));
        eventually().untilAsserted(() -> assertPagesStayTogether(graph));
    }

    private void assertPagesStayTogether(Map<String, Object> collection) throws Exception {
        var servedByReplica = new HashSet<Long>();
        for (int search = 0; search < 8; search++) {
            List<Float> vector = List.of(random.nextFloat(), random.nextFloat());
            var page1 = RequestBodies.merge(collection, Map.of("vector", vector));
            var page2 = RequestBodies.merge(page1, Map.of("offset", 10));
            var page3 = Map.of("query", vector, "offset", 20);
            String query = "/collections/graph/points/query";
            long first = replicaReads(replica, () -> replica.api().call("/search", page1));
            long second = replicaReads(replica, () -> replica.api().call("/search", page2));
            long third =
                    replicaReads(replica, () -> qdrant(replica).post(query, page3).orFail(query));
            assertThat(List.of(second, third)).containsOnly(first);
            servedByReplica.add(first);
            var examples = Map.of("positive", List.of(vector), "strategy", "best_score");
            var recommend = Map.of("query", Map.of("recommend", examples), "offset", 10);
            assertThat(
                            replicaReads(
                                    replica,
                                    () -> qdrant(replica).post(query, recommend).orFail(query)))
                    .isEqualTo(first);
            String fromPrimary = "/search?read_from=primary";
            assertThat(replicaReads(replica, () -> replica.api().call(fromPrimary, page1)))
                    .isZero();
        }
        assertThat(servedByReplica).containsOnly(1L);
    }

    private void writePoint() throws IOException {
        String point = "{\"points\": [{\"id\": %d, \"vector\": [1, 2]}]}".formatted(++written);
        send(qdrant(primary), "PUT", "/collections/points/points?wait=true", point)
                .orFail("upsert");
    }

    private void writeEvent() throws IOException {
        primary.api()
                .postJson("/api/v1/ingest", "[{\"event\": \"line %d\"}]".formatted(++written))
                .orFail("ingest");
    }

    private long countPoints() throws IOException {
        return qdrant(replica)
                .postJson("/collections/points/points/count", "{}")
                .orFail("count")
                .json()
                .requiredAt("/result/count")
                .asLong();
    }

    private long countEvents() throws IOException {
        return replica.api()
                .post("/api/v1/query", Map.of("q", "from main | stats count"))
                .orFail("query")
                .json()
                .requiredAt("/data/rows/0/0")
                .asLong();
    }

    /** Returns how many reads of a request through this node the replica has served. */
    private static long replicaReads(EqualNode node, Callable<?> request) throws Exception {
        var counts = node.server().context().getBean(GroupCalls.class).readCounts();
        long before = counts.byReplica();
        request.call();
        return counts.byReplica() - before;
    }

    private void awaitServedByReplica(Callable<?> request) {
        eventually().until(() -> replicaReads(replica, request) > 0);
    }

    /** Repeats the request, so that it cannot miss the replica by chance. */
    private void assertServedByPrimary(Callable<?> request) {
        eventually()
                .untilAsserted(() -> {
                    for (int i = 0; i < 10; i++)
                        assertThat(replicaReads(replica, request)).isZero();
                });
    }

    private static ApiResponse send(Api api, String method, String path, String body)
            throws IOException {
        return api.send(
                method, path, Map.of("Content-Type", "application/json"), body.getBytes(UTF_8));
    }

    private static Api qdrant(EqualNode node) {
        return Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    private static ConditionFactory eventually() {
        return await().atMost(Server.TIMEOUT).pollDelay(Duration.ZERO);
    }
}
