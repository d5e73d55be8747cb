package io.lynse.tests.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.grpc.Context;
import io.lynse.cli.running.QueriesCommand;
import io.lynse.http.auth.AuditLog;
import io.lynse.memory.RequestMemory;
import io.lynse.qdrant.rest.RestRoute;
import io.lynse.qdrant.rest.RestRoutes;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerApplicationContext;

import picocli.CommandLine;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Cancels queries of every API that would compute on the shards for many minutes. Each of two equal
 * nodes holds one shard group. Node A receives the queries, and the operator uses node B.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
class QueryCancellationIT {
    private static final String QUERIES = "/api/v1/cluster/queries";
    private static final String ADMIN = "admin-key-0123456789";
    private static final String READER = "reader-key-0123456789";
    private static final String OTHER = "other-key-0123456789";
    private static final String REGEX = "(.{1,60} ){1,30}[xyz]{2}";
    private static final String QDRANT_ROUTE = "/collections/{collection_name}/points/query";
    private static final String LONG_TEXT = "abcd efgh ".repeat(50_000);
    private static final int ROWS = 16;

    /** The kinds of query, each with a part of the text that the list shows. */
    enum Kind {
        PIPE(REGEX),
        LOGQL(REGEX),
        VECTOR(REGEX),
        QDRANT_REST("abcd abcd"),
        QDRANT_GRPC("abcd abcd");

        final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private record Node(EqualNode node) {
        Server server() {
            return node.server();
        }

        Api admin() {
            return node.api().withKey(ADMIN);
        }

        /** Returns the memory that queries hold. The nodes of one JVM share their plan. */
        double queryBytes() {
            MeterRegistry meters = server().context().getBean(MeterRegistry.class);
            return Stream.of("read_requests", "coordinator_queries", "shard_queries")
                    .flatMap(share ->
                            meters.get("lynse.memory.share").tag("share", share).gauges().stream())
                    .mapToDouble(Gauge::value)
                    .sum();
        }
    }

    private Node a;
    private Node b;
    private final List<Runnable> disconnects = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        String keys =
                EqualNode.keys(
                        ADMIN,
                        Files.writeString(
                                directory.resolve("keys"),
                                "analyst read %s streams=* databases=*\nother admin %s streams=*"
                                        .formatted(READER, OTHER)));
        b = new Node(EqualNode.seed(directory, "b", keys));
        a = new Node(b.node().join(directory, "a", keys));
        eventually()
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(data(b, "/api/v1/cluster/status").path("nodes"))
                                .extracting(node -> node.path("primaries").asInt())
                                .containsExactly(1, 1));
        storeEvents();
        storeRows();
        storePoints();
    }

    @AfterEach
    void disconnect() {
        disconnects.forEach(Runnable::run);
        disconnects.clear();
    }

    @AfterAll
    void stop() {
        Stream.of(a, b).filter(Objects::nonNull).forEach(node -> node.server().close());
    }

    @ParameterizedTest
    @EnumSource
    void anOperatorCancelsAQueryThroughAnotherNode(Kind kind) throws Exception {
        Future<String> response = send(kind);
        String id = awaitWork(kind, response);

        JsonNode cancelled =
                b.admin().send("DELETE", QUERIES + "/" + id, Map.of(), new byte[0]).json();

        assertThat(cancelled.at("/data/node").asString()).isEqualTo("a");
        awaitIdle();
        eventually().until(response::isDone);
        assertThat(response.get()).startsWith(kind == Kind.QDRANT_GRPC ? "CANCELLED" : "499 ");
    }

    @ParameterizedTest
    @EnumSource
    void aClosedConnectionCancelsItsQuery(Kind kind) throws Exception {
        awaitWork(kind, send(kind));

        disconnect();

        awaitIdle();
    }

    @Test
    void aLimitedKeyReachesOnlyItsOwnQueriesAndUsageOnAnotherNode() throws Exception {
        Future<String> response = send(Kind.PIPE);
        String id = awaitWork(Kind.PIPE, response);
        Api owner = b.admin().withKey(READER);
        Api other = b.admin().withKey(OTHER);

        assertThat(other.get(QUERIES).orFail("list").text()).doesNotContain(id);
        assertThat(cancel(other, id)).isEqualTo(404);
        assertThat(owner.get(QUERIES).text()).contains(id, "running");
        JsonNode usage = owner.get("/api/v1/cluster/usage").json();
        assertThat(usage.findValuesAsString("key")).containsOnly("analyst");
        assertThat(usage.at("/data/usage/0/node").asString()).isEqualTo("a");
        assertThat(usage.at("/data/usage/0/active_queries").asInt()).isOne();
        assertThat(cancel(owner, id)).isEqualTo(200);

        awaitIdle();
        assertThat(response.get()).startsWith("499 ");
    }

    @Test
    void theAuditLogNamesOnlyTheKeyThatCancels() throws Exception {
        String id = awaitWork(Kind.PIPE, send(Kind.PIPE));
        var lines = new CopyOnWriteArrayList<String>();
        var appender =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        lines.add(event.getKeyValuePairs().toString());
                    }
                };
        appender.start();
        var logger = (Logger) LoggerFactory.getLogger(AuditLog.class);
        Level level = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try {
            cancel(b.admin(), "qry_0000000000000000");
            cancel(b.admin().withKey(READER), id);

            eventually().until(() -> lines.size() >= 3);
            assertThat(lines).filteredOn(line -> line.contains("failed")).hasSize(1);
            assertThat(lines)
                    .filteredOn(line -> line.contains(id))
                    .hasSize(2)
                    .allSatisfy(line -> assertThat(line).contains("analyst", "done"));
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(level);
        }
        awaitIdle();
    }

    private static int cancel(Api api, String id) throws IOException {
        return api.send("DELETE", QUERIES + "/" + id, Map.of(), new byte[0]).status();
    }

    @Test
    void aCancelledGrpcCallCancelsItsQuery() throws Exception {
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            awaitWork(Kind.QDRANT_GRPC, inBackground(call.wrap(request(Kind.QDRANT_GRPC))));
        }

        awaitIdle();
    }

    @Test
    void theCommandLineListsAndCancelsAQuery() throws Exception {
        Future<String> response = send(Kind.PIPE);
        String id = awaitWork(Kind.PIPE, response);

        assertThat(lynseQueries()).contains(id, "analyst", "/api/v1/query", REGEX);
        assertThat(lynseQueries("cancel", id)).contains(id);

        awaitIdle();
        eventually().until(response::isDone);
        assertThat(response.get()).startsWith("499 ").contains("QUERY_CANCELLED");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppedNodeIsReportedUntilItLeavesTheCoordinators() throws IOException {
        // Without its HTTP port, the node is still a coordinator, as after a crash.
        var context = (WebServerApplicationContext) a.server().context();
        Objects.requireNonNull(context.getWebServer()).stop();

        assertThat(data(b, QUERIES).path("unreachable_nodes"))
                .extracting(JsonNode::asString)
                .containsExactly("a");
        String unknown = QUERIES + "/qry_0000000000000000";
        assertThat(b.admin().send("DELETE", unknown, Map.of(), new byte[0]).toString())
                .startsWith("503 ")
                .contains("NODES_UNREACHABLE");

        a.server().close();

        eventually().until(() -> data(b, QUERIES).required("unreachable_nodes").isEmpty());
        eventually()
                .until(() ->
                        b.admin().coordinatorStatus().required("other_coordinators").isEmpty());
    }

    /** Waits until node B lists the query and the shards compute, and returns the query's id. */
    private String awaitWork(Kind kind, Future<String> response) {
        JsonNode query =
                eventually()
                        .failFast(() -> {
                            if (response.isDone())
                                throw new AssertionError("ended: " + response.get());
                        })
                        .until(
                                () -> data(b, QUERIES).at("/queries/0"),
                                listed -> listed.has("query") && shardThreads().size() >= 2);
        assertThat(query.path("node").asString()).isEqualTo("a");
        assertThat(query.path("key").asString()).isEqualTo("analyst");
        assertThat(query.path("query").asString()).contains(kind.text);
        return query.path("id").asString();
    }

    private void awaitIdle() {
        eventually()
                .untilAsserted(() -> {
                    assertThat(data(b, QUERIES).path("queries")).isEmpty();
                    assertThat(busyThreads("io.lynse.query.", "io.lynse.engine.")).isEmpty();
                    assertThat(b.queryBytes()).isZero();
                });
    }

    private static List<String> shardThreads() {
        return busyThreads("io.lynse.query.transform.", "io.lynse.engine.filter.");
    }

    /** Returns the query and compute threads that are inside one of the packages. */
    private static List<String> busyThreads(String... packages) {
        var names = new ArrayList<String>();
        Thread.getAllStackTraces()
                .forEach((thread, stack) -> {
                    String frames = Arrays.toString(stack);
                    if (thread.getName().matches("lynse-(query|compute)-\\d+")
                            && Stream.of(packages).anyMatch(frames::contains))
                        names.add(thread.getName() + " " + frames);
                });
        return names;
    }

    private Future<String> send(Kind kind) {
        return inBackground(request(kind));
    }

    private static Future<String> inBackground(Callable<String> request) {
        var response = new FutureTask<>(request);
        Thread.startVirtualThread(response);
        return response;
    }

    /** Returns a request on a connection of its own. Its result starts with the status. */
    private Callable<String> request(Kind kind) {
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        disconnects.add(client::shutdownNow);
        // A client that timed out would also cancel the query.
        var api = new Api(a.admin().base(), READER, Duration.ofHours(1), client);
        var qdrant =
                new Api(Api.at(a.node().qdrantRestPort()).base(), READER, api.timeout(), client);
        return switch (kind) {
            case PIPE -> {
                String query = "from app | regex _raw=\"" + REGEX + "\" | stats count";
                yield () -> api.post("/api/v1/query", Map.of("q", query)).toString();
            }
            case LOGQL -> {
                String query = "sum(count_over_time({index=\"app\"} |~ \"" + REGEX + "\" [1d]))";
                yield () ->
                        api.get("/loki/api/v1/query?query=" + URLEncoder.encode(query, UTF_8))
                                .toString();
            }
            case VECTOR -> {
                String body =
                        """
                        {"database_name": "shop", "collection_name": "items", "vector": [1, 0],
                         "k": 3, "where": "text REGEXP '%s'"}
                        """
                                .formatted(REGEX);
                yield () -> api.postJson("/search", body).toString();
            }
            case QDRANT_REST ->
                    () ->
                            qdrant.postJson("/collections/points/points/query", qdrantQuery())
                                    .toString();
            case QDRANT_GRPC -> {
                QdrantChannel channel = QdrantChannel.at(a.node().qdrantGrpcPort());
                disconnects.add(channel::close);
                yield () -> channel.status("qdrant.Points/Query", READER, qdrantMessage()).name();
            }
        };
    }

    /**
     * Each of 100 prefetches searches all texts for 20 phrases. No two have the same filter. The
     * texts have the words, but not in this sequence, so an index cannot exclude any of them.
     */
    private static String qdrantQuery() {
        String phrase = "{\"key\": \"text\", \"match\": {\"phrase\": \"%s\"}}";
        String phrases = join(20, i -> phrase.formatted("abcd ".repeat(2 + i)));
        String prefetches =
                join(
                        100,
                        "{\"query\": [1, 0], \"filter\": {\"must_not\": [{\"has_id\": [100%d]}]}}"
                                ::formatted);
        return "{\"prefetch\": [%s], \"query\": {\"fusion\": \"rrf\"}, \"filter\": {\"should\": [%s]}}"
                .formatted(prefetches, phrases);
    }

    private static byte[] qdrantMessage() {
        RestRoute route =
                RestRoutes.all().stream()
                        .filter(each -> each.path().equals(QDRANT_ROUTE))
                        .findFirst()
                        .orElseThrow();
        byte[] json = qdrantQuery().getBytes(UTF_8);
        try (RequestMemory memory = RequestMemory.unbounded()) {
            return route.decode(
                            Map.of("collection_name", "points"),
                            _ -> null,
                            new ByteArrayInputStream(json),
                            json.length,
                            memory)
                    .toByteArray();
        }
    }

    /** Runs {@code lynse queries} against node B, and returns its output. */
    private String lynseQueries(String... arguments) {
        var output = new StringWriter();
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", b.admin().base(), "--api-key", ADMIN));
        int exitCode =
                new CommandLine(new QueriesCommand())
                        .setOut(new PrintWriter(output, true))
                        .setErr(new PrintWriter(output, true))
                        .execute(all.toArray(String[]::new));
        assertThat(exitCode).as("%s", output).isZero();
        return output.toString();
    }

    private void storeEvents() {
        String events =
                join(
                        ROWS,
                        i ->
                                "{\"index\": \"app\", \"host\": \"h%d\", \"event\": \"%s\"}"
                                        .formatted(i, LONG_TEXT));
        write(a.admin(), "POST", "/api/v1/ingest", "[" + events + "]");
    }

    private void storeRows() {
        a.admin().callWithRetry("/create_database", Map.of("database_name", "shop"));
        a.admin()
                .callWithRetry(
                        "/required_collection",
                        Map.of("database_name", "shop", "collection_name", "items", "dim", 2));
        String rows =
                """
                {"database_name": "shop", "collection_name": "items", "ids": [%s], "vectors": [%s],
                 "fields": [%s]}
                """
                        .formatted(
                                join(ROWS, String::valueOf),
                                join(ROWS, "[1, %d]"::formatted),
                                join(ROWS, _ -> "{\"text\": \"" + LONG_TEXT + "\"}"));
        write(a.admin(), "POST", "/upsert", rows);
    }

    private void storePoints() {
        Api qdrant = Api.at(a.node().qdrantRestPort()).withKey(ADMIN).withTimeout(Server.TIMEOUT);
        write(
                qdrant,
                "PUT",
                "/collections/points",
                "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}");
        String points =
                join(
                        ROWS,
                        i ->
                                "{\"id\": %d, \"vector\": [1, 0], \"payload\": {\"text\": \"%s\"}}"
                                        .formatted(i, LONG_TEXT));
        write(
                qdrant,
                "PUT",
                "/collections/points/points?wait=true",
                "{\"points\": [" + points + "]}");
    }

    /** Retries while the new cluster is unavailable. A retried creation can return 409. */
    private static void write(Api api, String method, String path, String json) {
        Map<String, String> headers = Map.of("Content-Type", "application/json");
        ApiResponse response =
                eventually()
                        .until(
                                () -> api.send(method, path, headers, json.getBytes(UTF_8)),
                                sent -> sent.status() != 503);
        assertThat(response.status()).as("%s: %s", path, response).isIn(200, 409);
    }

    private static String join(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(", "));
    }

    private static JsonNode data(Node node, String path) throws IOException {
        return node.admin().get(path).orFail(path).json().path("data");
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50));
    }
}
