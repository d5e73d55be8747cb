package io.lynse.tests.overload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.overload.Request.Port;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * The second key's writes and queries. None is retried. A round writes an event, a row and a point,
 * and then finds each with queries. Thread-safe.
 */
final class SmallRequests {
    static final String QDRANT_COLLECTION = "small-points";

    private static final String NATIVE_COLLECTION = "small-rows";
    private static final String POINTS = "/collections/" + QDRANT_COLLECTION + "/points";
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    private interface Call {
        ApiResponse send() throws IOException;
    }

    private final TrialReport report;
    private final AtomicInteger lastId = new AtomicInteger();
    private final Set<Integer> events = ConcurrentHashMap.newKeySet();
    private final Set<Integer> rows = ConcurrentHashMap.newKeySet();
    private final Set<Integer> points = ConcurrentHashMap.newKeySet();

    SmallRequests(TrialReport report) {
        this.report = report;
    }

    /** Returns a vector that no other id has. */
    static List<Integer> vector(int id) {
        return List.of(id & 31, (id >> 5) & 31, (id >> 10) & 31, id >> 15);
    }

    static Map<String, Object> inCollection(Map<String, Object> members) {
        var body = new HashMap<>(members);
        body.put("database_name", TrialData.DATABASE);
        body.put("collection_name", NATIVE_COLLECTION);
        return body;
    }

    void checkHealth(TrialNode node) {
        check("/healthz", node, () -> node.api(Port.HTTP, "").get("/healthz"), _ -> true);
    }

    void runRound(TrialNode node) {
        int id = lastId.incrementAndGet();
        writeAndFindEvent(node, id);
        writeAndFindRow(node, id);
        writeAndFindPoint(node, id);
    }

    private void writeAndFindEvent(TrialNode node, int id) {
        Api api = node.api(Port.HTTP, TrialNode.SMALL_KEY);
        String line = "n=" + id + " host=h" + id % 16;
        if (!check(
                "ingest",
                node,
                () ->
                        api.send(
                                "POST",
                                "/api/v1/ingest/raw",
                                Map.of("X-Index", "small"),
                                line.getBytes(UTF_8)),
                json -> json.at("/data/accepted").asInt() == 1)) return;
        events.add(id);
        check(
                "log query",
                node,
                () ->
                        api.post(
                                "/api/v1/query",
                                Map.of("q", "from small n=" + id + " | stats count")),
                json -> json.at("/data/rows").toString().equals("[[1]]"));
        String logQl = URLEncoder.encode("{index=\"small\"} |= \"n=" + id + " \"", UTF_8);
        check(
                "LogQL",
                node,
                () ->
                        api.get(
                                "/loki/api/v1/query_range?since=1h&end="
                                        + (Instant.now().getEpochSecond() + 60)
                                        + "&query="
                                        + logQl),
                json -> json.at("/data/result/0/values/0/1").asString("").equals(line));
    }

    private void writeAndFindRow(TrialNode node, int id) {
        Api api = node.api(Port.HTTP, TrialNode.SMALL_KEY);
        Map<String, Object> row =
                Map.of(
                        "ids",
                        List.of(id),
                        "vectors",
                        List.of(vector(id)),
                        "fields",
                        List.of(Map.of("n", id)));
        if (!check("add a row", node, () -> api.post("/add", inCollection(row)), _ -> true)) return;
        rows.add(id);
        check(
                "vector search",
                node,
                () -> api.post("/search", inCollection(Map.of("vector", vector(id), "k", 1))),
                json -> ids(json.at("/params/items/ids")).equals(List.of(id)));
        check(
                "filtered query",
                node,
                () ->
                        api.post(
                                "/query",
                                inCollection(
                                        Map.of("where", "n = " + id, "return_ids_only", true))),
                json -> ids(json.at("/params/result")).equals(List.of(id)));
    }

    private void writeAndFindPoint(TrialNode node, int id) {
        Api api = node.api(Port.QDRANT_REST, TrialNode.SMALL_KEY);
        byte[] point =
                Api.JSON.writeValueAsBytes(
                        Map.of("points", List.of(Map.of("id", id, "vector", vector(id)))));
        if (!check("Qdrant upsert", node, () -> api.send("PUT", POINTS, JSON, point), _ -> true))
            return;
        points.add(id);
        check(
                "Qdrant query",
                node,
                () ->
                        api.post(
                                POINTS + "/query",
                                Map.of(
                                        "query",
                                        vector(id),
                                        "limit",
                                        1,
                                        "params",
                                        Map.of("exact", true))),
                json -> json.at("/result/points/0/id").asInt(-1) == id);
    }

    /** Checks that every acknowledged write is stored exactly once. */
    void verifyWrites(TrialNode node) throws IOException {
        Api api = node.api(Port.HTTP, TrialNode.SMALL_KEY);
        String stored =
                api.post("/api/v1/query/stream", Map.of("q", "from small | table n"))
                        .orFail("events")
                        .text();
        verify(
                "events",
                events,
                stored.lines().map(line -> Api.JSON.readTree(line).path("n").asInt(-1)).toList());
        verify(
                "rows",
                rows,
                ids(
                        api.call("/query", inCollection(Map.of("return_ids_only", true)))
                                .path("result")));
        JsonNode scrolled =
                node.api(Port.QDRANT_REST, TrialNode.SMALL_KEY)
                        .post(POINTS + "/scroll", Map.of("limit", 999_999_999))
                        .orFail("points")
                        .json();
        verify(
                "points",
                points,
                scrolled.at("/result/points")
                        .valueStream()
                        .map(point -> point.path("id").asInt())
                        .toList());
    }

    private void verify(String name, Set<Integer> acknowledged, List<Integer> stored) {
        var missing = new TreeSet<>(acknowledged);
        stored.forEach(missing::remove);
        if (acknowledged.isEmpty()) report.fail("no write of " + name + " was acknowledged");
        if (!missing.isEmpty()) report.fail("acknowledged " + name + " are missing: " + missing);
        if (Set.copyOf(stored).size() < stored.size())
            report.fail("some " + name + " are stored twice");
    }

    private boolean check(String name, TrialNode node, Call call, Predicate<JsonNode> isRight) {
        long startNanos = System.nanoTime();
        String problem;
        try {
            ApiResponse response = call.send();
            problem =
                    response.status() == 200 && isRight.test(response.json())
                            ? null
                            : response.toString();
        } catch (IOException failed) {
            problem = failed.toString();
        }
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        report.recordSmall(name, took);
        if (problem != null)
            report.fail(
                    "%s of the second key on %s failed or was wrong after %d ms: %s"
                            .formatted(name, node.process().name(), took.toMillis(), problem));
        return problem == null;
    }

    private static List<Integer> ids(JsonNode array) {
        return array.valueStream().map(JsonNode::asInt).toList();
    }
}
