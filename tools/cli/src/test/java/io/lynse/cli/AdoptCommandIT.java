package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Request;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Tests {@code cluster adopt} with a coordinator as the source. */
class AdoptCommandIT {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final int ROWS = 2_500; // pages of 16, 1,000, 1,000 and 484 rows
    private static final List<Integer> LIVE_IDS = IntStream.range(0, ROWS).boxed().toList();
    private static final List<String> ROW_READS =
            List.of("/query", "/query_vectors", "/list_blobs");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<Integer> storedIds = Collections.synchronizedList(new ArrayList<>());
    private StubCoordinator source;
    private StubCoordinator destination;

    @BeforeEach
    void start() throws IOException {
        source =
                server(() -> LIVE_IDS, "HNSW-L2")
                        .on("/list_databases", _ -> ok("databases", List.of("db")))
                        .on("/show_collections", _ -> ok("collections", List.of("c")))
                        .on("/stats", _ -> ok("stats", Map.of("n_live", ROWS, "n_tombstoned", 1)))
                        .on("/query_vectors", AdoptCommandIT::read)
                        .on("/api/v1/indexes", _ -> plain("{\"data\":{\"indexes\":[]}}"));
        destination =
                server(() -> List.copyOf(storedIds), "FLAT-IP")
                        .on("/create_database", _ -> Response.ok("{}"))
                        .on("/required_collection", _ -> Response.ok("{}"))
                        .on("/add", this::add)
                        .on("/build_index", _ -> Response.ok("{}"));
    }

    private static StubCoordinator server(Supplier<List<Integer>> ids, String indexMode)
            throws IOException {
        var config = Map.of("dim", 1, "description", "text", "bucket_count", 64);
        var field = Map.of("name", "default", "index_mode", indexMode, "params", Map.of());
        return new StubCoordinator()
                .on("/openapi.json", _ -> plain("{\"paths\":{\"/list_blobs\":{}}}"))
                .on("/get_collection_config", _ -> ok("config", config))
                .on("/list_vector_fields", _ -> ok("fields", List.of(field)))
                .on("/list_blobs", _ -> ok("keys", List.of()))
                .on("/query", request -> page(request, ids.get(), page -> page));
    }

    @AfterEach
    void stop() {
        source.close();
        destination.close();
    }

    @Test
    void copiesLiveRowsAndPrintsProgress() {
        assertThat(adopt()).as("%s", err).isZero();
        assertThat(storedIds).isEqualTo(LIVE_IDS);
        assertThat(
                        bodies(destination, "/required_collection")
                                .getFirst()
                                .path("description")
                                .asString())
                .isEqualTo("text");
        assertThat(bodies(destination, "/add").getLast().at("/fields/0/n").asInt())
                .isEqualTo(2_016);
        assertThat(out.toString().lines())
                .containsExactly(
                        String.format(
                                Locale.ROOT,
                                "db/c: %,d rows copied, 0 already present, 1 deleted rows skipped",
                                ROWS),
                        String.format(
                                Locale.ROOT,
                                "verified db/c: %,d rows in the source, %<,d in the destination",
                                ROWS));
        assertThat(err.toString())
                .containsSubsequence("(0%)", "(40%)", "(80%)", "(100%)", "indexing db/c: HNSW-L2")
                .doesNotContain("warning");
    }

    @Test
    void copiesMissingAliasesAndKeepsThoseOfTheDestination() {
        String routes =
                "{\"paths\":{\"/list_blobs\":{},\"/list_aliases\":{},\"/change_aliases\":{}}}";
        source.on("/openapi.json", _ -> plain(routes))
                .on("/list_aliases", _ -> ok("aliases", Map.of("live", "c", "taken", "c")));
        destination
                .on("/openapi.json", _ -> plain(routes))
                .on("/list_aliases", _ -> ok("aliases", Map.of("taken", "other")))
                .on("/change_aliases", _ -> Response.ok("{}"));
        assertThat(adopt()).as("%s", err).isZero();
        assertThat(bodies(destination, "/change_aliases"))
                .map(body -> body.at("/actions/0/alias_name").asString())
                .containsExactly("live");
        assertThat(err.toString()).contains("warning: db/taken");
    }

    @Test
    void copiesThePropertiesThatTheDestinationLacks() {
        var properties = Map.of("auto_compact", "true", "a", "1", "b", "2");
        source.on(
                "/get_collection_config",
                _ -> ok("config", Map.of("dim", 2, "properties", properties)));
        destination.on(
                "/get_collection_config",
                _ ->
                        ok(
                                "config",
                                Map.of(
                                        "dim",
                                        2,
                                        "dtypes",
                                        "float32",
                                        "properties",
                                        Map.of("b", "3"))));
        assertThat(adopt()).as("%s", err).isZero();
        JsonNode sent = bodies(destination, "/required_collection").getLast().path("properties");
        assertThat(sent.propertyNames()).containsExactlyInAnyOrder("auto_compact", "a");
        assertThat(sent.path("a").asString()).isEqualTo("1");
        // The fake destination ignores the option, as an older release does.
        assertThat(err.toString())
                .contains("the property b has another value", "does not support the properties");
    }

    @Test
    void resumesAfterABatchThatOnlySomeGroupsWrote() {
        var batches = new AtomicInteger();
        destination.on(
                "/add",
                request -> {
                    if (batches.incrementAndGet() != 3) return add(request);
                    ids(request, "ids").stream().filter(id -> id % 2 == 0).forEach(storedIds::add);
                    return Response.error(
                            504, "{\"code\":\"partial_write\",\"error\":\"in part\"}");
                });
        assertThat(adopt()).isEqualTo(1);
        assertThat(err.toString()).contains("destination", "504", "resume").doesNotContain("\tat ");
        assertThat(storedIds).hasSize(1_516);

        assertThat(adopt()).isZero();
        assertThat(storedIds.stream().sorted().toList()).isEqualTo(LIVE_IDS);
        assertThat(err.toString()).contains("(100%)");
        assertThat(out.toString())
                .contains(
                        String.format(Locale.ROOT, "984 rows copied, %,d already present", 1_516));
    }

    /** Rows may exist after a 504, so only idempotent requests are retried then. */
    @Test
    void retriesWritesOnlyWhenItIsSafe() {
        List<String> changes = List.of("/create_database", "/required_collection", "/build_index");
        for (String path : changes) destination.on(path, failOnce(504, _ -> Response.ok("{}")));
        destination.on("/add", failOnce(503, this::add));
        assertThat(adopt()).as("%s", err).isZero();
        for (String path : changes) assertThat(bodies(destination, path)).hasSize(2);
        assertThat(storedIds).isEqualTo(LIVE_IDS);

        storedIds.clear();
        destination.on("/add", failOnce(504, this::add));
        assertThat(adopt()).isEqualTo(1);
    }

    @Test
    void aRowThatTheDestinationLostFailsTheVerification() {
        destination.on(
                "/build_index",
                _ -> {
                    storedIds.set(7, -1);
                    return Response.ok("{}");
                });
        assertThat(adopt()).isEqualTo(1);
        assertThat(out.toString()).contains("MISMATCH", "1 missing, 1 only in the destination");
    }

    @Test
    void aCollectionThatIsCreatedDuringTheCopyFailsTheVerification() {
        destination
                .on(
                        "/build_index",
                        _ -> {
                            source.on(
                                    "/show_collections",
                                    _ -> ok("collections", List.of("c", "new")));
                            return Response.ok("{}");
                        })
                .on(
                        "/query",
                        request ->
                                page(
                                        request,
                                        request.text().contains("\"new\"")
                                                ? List.of()
                                                : List.copyOf(storedIds),
                                        page -> page));

        assertThat(adopt()).isEqualTo(1);
        assertThat(out.toString()).contains("verified db/c", "MISMATCH in db/new");
    }

    @Test
    void readsSmallerPagesFromAServerWithALowLimit() {
        source.on(
                "/query_vectors",
                request ->
                        JSON.readTree(request.text()).path("limit").asInt() > 600
                                ? Response.error(400, "{\"error\":\"max_top_k\"}")
                                : read(request));
        assertThat(adopt()).as("%s", err).isZero();
        assertThat(storedIds).isEqualTo(LIVE_IDS);
    }

    @Test
    void anOlderSourceIsRefusedBeforeAnythingIsWritten() {
        source.on("/openapi.json", _ -> plain("{\"paths\":{}}"));
        assertThat(adopt()).isEqualTo(1);
        assertThat(err.toString()).contains("Upgrade the source");
        assertThat(destination.requests()).isEmpty();
    }

    @Test
    void resumesAtTheIndexBuild() {
        destination.on("/build_index", failOnce(409, _ -> Response.ok("{}")));
        assertThat(adopt()).isEqualTo(1);
        assertThat(adopt()).isZero();
        assertThat(storedIds).isEqualTo(LIVE_IDS);
        assertThat(bodies(destination, "/build_index"))
                .extracting(body -> body.path("index_mode").asString())
                .containsExactly("HNSW-L2", "HNSW-L2");
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 503, 504})
    void retriesReadsDuringAFailoverInTheSource(int status) {
        source.on("/list_databases", failOnce(status, _ -> ok("databases", List.of("db"))))
                .on("/query_vectors", failOnce(status, AdoptCommandIT::read));
        assertThat(adopt()).as("%s", err).isZero();
        assertThat(storedIds).isEqualTo(LIVE_IDS);
    }

    @Test
    void readsACoordinatorWithStrongConsistency() {
        assertThat(adopt()).isZero();
        for (String path : ROW_READS) {
            assertThat(bodies(source, path))
                    .extracting(body -> body.path("consistency").asString())
                    .containsOnly("strong");
        }
    }

    @Test
    void readsANodeWithDefaultConsistency() {
        source.on("/get_collection_config", _ -> ok("config", Map.of("dim", 1)));
        assertThat(adopt()).isZero();
        for (String path : ROW_READS) {
            assertThat(bodies(source, path))
                    .isNotEmpty()
                    .noneMatch(body -> body.has("consistency"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--source-key", "--node-key"})
    void eachSideReceivesOnlyItsOwnKey(String flag) {
        assertThat(adopt(flag, "old", "--api-key", "new")).isZero();
        assertThat(source.requests())
                .extracting(request -> request.headers().get("Authorization"))
                .containsOnly("Bearer old");
        assertThat(destination.requests())
                .extracting(request -> request.headers().get("Authorization"))
                .containsOnly("Bearer new");
    }

    @Test
    void failureNamesTheSource() {
        source.on("/list_databases", _ -> Response.error(401, "{\"error\":\"wrong key\"}"));
        assertThat(adopt()).isEqualTo(1);
        assertThat(err.toString()).contains("source", "401");
        assertThat(destination.requests()).isEmpty();
    }

    @Test
    void sourceWithoutSchemeIsAUsageError() {
        assertThat(run("localhost:" + source.uri().getPort())).isEqualTo(2);
        assertThat(err.toString()).contains("http://HOST:PORT").doesNotContain("\tat ");
    }

    private static Response read(Request request) {
        return page(
                request,
                LIVE_IDS,
                ids ->
                        List.of(
                                ids.stream().map(id -> List.of(id)).toList(),
                                ids,
                                ids.stream().map(id -> Map.of("n", id)).toList()));
    }

    private static Response page(
            Request request, List<Integer> ids, Function<List<Integer>, Object> result) {
        JsonNode body = JSON.readTree(request.text());
        int from = body.has("cursor") ? body.path("cursor").asInt() : 0;
        int to = Math.min(ids.size(), from + body.path("limit").asInt());
        var params = new HashMap<String, Object>();
        params.put("result", result.apply(ids.subList(from, to)));
        params.put("attachments", Collections.nCopies(to - from, Map.of()));
        if (to < ids.size()) params.put("next_cursor", Integer.toString(to));
        return Response.ok(JSON.writeValueAsString(params));
    }

    private static Response plain(String body) {
        return new Response(200, body.getBytes(StandardCharsets.UTF_8));
    }

    private Response add(Request request) {
        storedIds.addAll(ids(request, "ids"));
        return Response.ok("{}");
    }

    private static List<Integer> ids(Request request, String key) {
        return JSON.readTree(request.text())
                .path(key)
                .valueStream()
                .map(JsonNode::intValue)
                .toList();
    }

    private static List<JsonNode> bodies(StubCoordinator server, String path) {
        return server.requests().stream()
                .filter(request -> request.path().equals(path))
                .map(request -> JSON.readTree(request.text()))
                .toList();
    }

    private static Response ok(String key, Object value) {
        return Response.ok(JSON.writeValueAsString(Map.of(key, value)));
    }

    private static Function<Request, Response> failOnce(
            int status, Function<Request, Response> afterwards) {
        var failed = new AtomicBoolean();
        return request ->
                failed.getAndSet(true)
                        ? afterwards.apply(request)
                        : Response.error(status, "{\"error\":\"not now\"}");
    }

    private int adopt(String... options) {
        return run(source.uri().toString(), options);
    }

    private int run(String sourceUri, String... options) {
        var arguments =
                new ArrayList<>(
                        List.of("cluster", "adopt", sourceUri, "--url=" + destination.uri()));
        arguments.addAll(List.of(options));
        return LynseMain.commandLine("cluster")
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }
}
