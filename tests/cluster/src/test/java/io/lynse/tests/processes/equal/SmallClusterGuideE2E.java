package io.lynse.tests.processes.equal;

import static io.lynse.testkit.process.EqualCluster.clusterPort;
import static io.lynse.testkit.process.EqualCluster.isHealthy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.streams.NumberedEvents;
import io.lynse.tests.streams.NumberedTail;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Follows the small-cluster guide on one cluster, with the guide's YAML file, commands and nginx
 * site. Only the addresses and paths differ: each node has free loopback ports and its own root
 * directory. Environment variables supply the cluster port, the number of groups, and MinIO's
 * endpoint and credentials.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SmallClusterGuideE2E {

    private static final String CONFIG =
            """
            listen: "0.0.0.0:3100"
            data_dir: "/var/lib/lynxdb"
            retention: "30d"
            log_level: "info"
            cluster:
              node_id: "node-1"
              roles: [meta, ingest, query]
              seeds:
                - "node-1.example.com:9400"
                - "node-2.example.com:9400"
                - "node-3.example.com:9400"
            storage:
              s3_bucket: "my-lynxdb-logs"
              s3_region: "us-east-1"
              compression: "lz4"
              flush_threshold: "512mb"
              cache_max_bytes: "4gb"
              segment_cache_size: "10gb"
            query:
              max_concurrent: 20
            """;

    private static final String SITE =
            """
            upstream lynxdb {
                server node-1.example.com:3100;
                server node-2.example.com:3100;
                server node-3.example.com:3100;
            }
            server {
                listen 80;
                server_name lynxdb.company.com;
                client_max_body_size 50m;
                location / {
                    proxy_pass http://lynxdb;
                    proxy_http_version 1.1;
                    proxy_set_header Connection "";
                    proxy_set_header Host $host;
                    proxy_set_header X-Real-IP $remote_addr;
                    proxy_buffering off;
                    proxy_read_timeout 3600s;
                }
                location /health {
                    proxy_pass http://lynxdb;
                }
            }
            """;

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String STREAM = "app";
    private static final int BATCH_EVENTS = 100;

    /** With the default of 12 groups, a busy machine would miss health probes. */
    private static final int GROUPS = 4;

    private static final int MEMBERS = 3 * GROUPS;

    /** The HTTP port of nginx, followed by those of the nodes 1 to 4. */
    private final List<Integer> ports = FreePorts.find(5);

    private final Map<Integer, LynseProcess> nodes = new HashMap<>();
    private final List<AutoCloseable> services = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private Path directory;
    private Path bucket;
    private Api balancer;
    private long acknowledged;

    @BeforeAll
    void start() throws IOException {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        assumeTrue(Files.isExecutable(Nginx.PROGRAM), "nginx is not installed");
        directory = Repository.freshDirectory("small-cluster-guide");
        bucket = Files.createDirectories(directory.resolve("minio-data/my-lynxdb-logs"));
        var minio = new MinioServer(directory);
        services.add(minio);
        variables.putAll(minio.start().environment());
        variables.put("LYNSE_CLUSTER_GROUPS", Integer.toString(GROUPS));
        // The bucket and the region come from the file.
        variables.remove("LYNSE_STORAGE_S3_BUCKET");
        variables.remove("LYNSE_STORAGE_S3_REGION");

        startNodes(3, 1, 2);
        awaitStatus(1, status -> isHealthy(status, 3));

        int port = ports.getFirst();
        String site = onLoopback(SITE).replace("listen 80;", "listen 127.0.0.1:" + port + ";");
        Nginx nginx = Nginx.start(directory, port, site);
        services.add(nginx);
        balancer = nginx.api();
    }

    @AfterAll
    void stop() throws Exception {
        nodes.values().forEach(LynseProcess::close);
        for (AutoCloseable service : services) service.close();
    }

    @Test
    @Order(1)
    void everyNodeAcceptsTheFileAndListsAllThreeNodes() throws IOException {
        for (int node = 1; node <= 3; node++) {
            assertThat(process(node).output()).doesNotContain("unknown key");
            assertThat(root(node).resolve("var/lib/lynxdb/members")).isNotEmptyDirectory();
            assertThat(api(node).get("/health").status()).isEqualTo(200);
            awaitStatusCommand(node, "3 of 3 nodes up", "node-1 +up", "node-2 +up", "node-3 +up");
        }
    }

    @Test
    @Order(2)
    void nginxPassesIngestQueriesTailsAndHealthChecks() throws Exception {
        assertThat(balancer.get("/health").status()).isEqualTo(200);

        try (var tail = new NumberedTail(new NumberedEvents(balancer, STREAM))) {
            // nginx sends consecutive requests to different nodes.
            for (int batch = 0; batch < 3; batch++) ingest(balancer);
            assertThat(tail.awaitNumbers(acknowledged))
                    .isEqualTo(NumberedEvents.numbers(0, acknowledged));
        }
        for (int query = 0; query < 3; query++) assertEachEventIsStoredOnce(balancer);

        // The default body limit of nginx is 1 MB.
        var large = new NumberedEvents(balancer, "large");
        List<String> lines = Collections.nCopies(20, "x".repeat(100_000));
        await().atMost(TIMEOUT).until(() -> isAcknowledged(large.sendLines(lines, "large")));
        assertThat(large.count()).isEqualTo(lines.size());
    }

    @Test
    @Order(3)
    void withOneNodeDownIngestAndQueriesContinue() {
        process(3).kill();

        ingest(balancer);
        assertEachEventIsStoredOnce(balancer);
        awaitStatusCommand(1, "2 of 3 nodes up", "node-3 +down");
    }

    @Test
    @Order(4)
    void withTwoNodesDownIngestFailsUntilOneReturns() throws IOException {
        process(2).kill();
        awaitStatus(1, status -> status.path("status").asString().equals("down"));

        ApiResponse rejected = sendNextBatch(api(1));
        assertThat(rejected.status()).as(rejected.text()).isIn(503, 504);

        startNodes(2);
        ingest(balancer);
        assertEachEventIsStoredOnce(balancer);
    }

    @Test
    @Order(5)
    void aFourthNodeJoinsAndReceivesItsShareOfTheReplicas() throws IOException {
        startNodes(3, 4);

        awaitStatus(1, status -> isHealthy(status, 4) && eachHosts(status, MEMBERS / 4));
        ingest(api(4));
        assertEachEventIsStoredOnce(api(4));
    }

    @Test
    @Order(6)
    void theReplicasOfAStoppedNodeAreRebuiltOnTheOtherNodes() {
        process(1).stop(TIMEOUT);
        ingest(balancer);

        awaitStatus(4, status -> isHealthy(status, 3) && eachHosts(status, MEMBERS / 3));
        assertEachEventIsStoredOnce(balancer);
    }

    /** This test runs last, because the first upload can start a minute after the first write. */
    @Test
    @Order(7)
    void segmentsAreUploadedToTheConfiguredBucket() {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions() // MinIO renames files during the walk
                .until(this::bucketHasSegment);
    }

    /** A small segment can be in a pack, and then only a manifest has its name. */
    private boolean bucketHasSegment() throws IOException {
        try (Stream<Path> files = Files.walk(bucket)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String names =
                        file.toString().contains("/manifests/")
                                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                                : file.toString();
                if (names.contains(".seg")) return true;
            }
            return false;
        }
    }

    /** Runs {@code lynxdb server --config /etc/lynxdb/config.yaml} on each of the given nodes. */
    private void startNodes(int... numbers) throws IOException {
        for (int node : numbers) {
            Path config =
                    Files.createDirectories(root(node).resolve("etc/lynxdb"))
                            .resolve("config.yaml");
            Files.writeString(
                    config,
                    onLoopback(CONFIG)
                            .replace("0.0.0.0:3100", "127.0.0.1:" + ports.get(node))
                            .replace("\"/var/", "\"" + root(node) + "/var/")
                            .replace("\"node-1\"", "\"node-" + node + "\""));
            var environment = new HashMap<>(variables);
            environment.putAll(EqualCluster.REPLACEMENT_WAITS);
            environment.put(
                    "LYNSE_CLUSTER_GRPC_PORT", Integer.toString(clusterPort(ports.get(node))));
            List<String> arguments = List.of("server", "--config", config.toString());
            nodes.put(node, LynseProcess.startLynxdb("server", root(node), environment, arguments));
        }
        for (int node : numbers) process(node).awaitReady(api(node));
    }

    private String onLoopback(String text) {
        String local = text;
        for (int node = 1; node <= 3; node++) {
            String host = "node-" + node + ".example.com";
            int port = ports.get(node);
            local =
                    local.replace(host + ":3100", "127.0.0.1:" + port)
                            .replace(host + ":9400", "127.0.0.1:" + clusterPort(port));
        }
        assertThat(local).doesNotContain("example.com");
        return local;
    }

    /** Repeats {@code lynxdb status} until its output contains all the patterns. */
    private void awaitStatusCommand(int node, String... patterns) {
        List<String> arguments = List.of("status", "--url", api(node).base());
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    Files.deleteIfExists(directory.resolve("status.log"));
                    try (var command =
                            LynseProcess.startLynxdb("status", directory, Map.of(), arguments)) {
                        assertThat(command.awaitExit()).as(command::output).isZero();
                        for (String pattern : patterns) {
                            assertThat(command.output()).containsPattern(pattern);
                        }
                    }
                });
    }

    private void awaitStatus(int node, Predicate<JsonNode> condition) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> api(node).get("/api/v1/cluster/status").json().path("data"),
                        condition);
    }

    /** Returns whether each node that is up hosts the given number of members. */
    private static boolean eachHosts(JsonNode status, int members) {
        return status.path("nodes")
                .valueStream()
                .filter(node -> node.path("state").asString().equals("up"))
                .allMatch(node ->
                        node.path("primaries").asInt() + node.path("replicas").asInt() == members);
    }

    /** Sends a batch like a log shipper, which retries with the same idempotency key. */
    private void ingest(Api api) {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> isAcknowledged(sendNextBatch(api)));
        acknowledged += BATCH_EVENTS;
    }

    private ApiResponse sendNextBatch(Api api) throws IOException {
        return new NumberedEvents(api, STREAM)
                .send(acknowledged, acknowledged + BATCH_EVENTS, "batch-" + acknowledged);
    }

    /** nginx returns 502 while it considers every node to be down. */
    private static boolean isAcknowledged(ApiResponse response) {
        assertThat(response.status()).as(response.text()).isIn(200, 502, 503, 504);
        return response.status() == 200;
    }

    /** Retries a query that fails during a failover, but not a query that returns wrong events. */
    private void assertEachEventIsStoredOnce(Api api) {
        List<Long> stored =
                await().atMost(TIMEOUT)
                        .ignoreExceptionsInstanceOf(Throwable.class)
                        .until(new NumberedEvents(api, STREAM)::stored, _ -> true);
        assertThat(stored).isEqualTo(NumberedEvents.numbers(0, acknowledged));
    }

    private LynseProcess process(int node) {
        return Objects.requireNonNull(nodes.get(node));
    }

    private Api api(int node) {
        return Api.at(ports.get(node));
    }

    private Path root(int node) {
        return directory.resolve("node-" + node);
    }
}
