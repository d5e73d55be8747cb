package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.Backend;
import io.lynse.backend.LongFilterWrite;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends long lists, polygons and slices through both APIs. The JSON has single quotes. */
@ExtendWith(SharedServers.class)
class LongFiltersRoutesIT {
    private static final int VALUES = 100_000;
    private static final int POINTS = 1_200;

    @TempDir Path directory;

    /** The lists have the even numbers, so they select half of the points. */
    @Test
    void qdrantFiltersTakeAHundredThousandValues(SharedLayouts layouts) throws IOException {
        Api api = Api.at(layouts.equalNode().qdrantRestPort()).withTimeout(Server.TIMEOUT);
        String points = "/collections/long_filters/points";
        call(api, "PUT /collections/long_filters", "{'vectors':{'size':1,'distance':'Dot'}}");
        call(
                api,
                "PUT /collections/long_filters/index",
                "{'field_name':'u','field_schema':'uuid'}");
        call(api, "PUT " + points, "{'points':" + list(POINTS, LongFiltersRoutesIT::point) + "}");
        String uuids = list(VALUES, n -> "'" + uuid(2 * n) + "'");
        String ids = "{'must':[{'has_id':" + uuids + "}]}";
        String numbers =
                "{'must':[{'key':'n','match':{'any':" + list(VALUES, n -> "" + 2 * n) + "}}]}";
        String alternatives =
                "{'should':"
                        + list(VALUES, n -> "{'key':'k','match':{'value':'k" + 2 * n + "'}}")
                        + "}";

        assertThat(count(api, points, "{'must':[{'key':'u','match':{'except':" + uuids + "}}]}"))
                .isEqualTo(POINTS / 2);
        assertThat(
                        call(
                                        api,
                                        "POST " + points + "/query",
                                        "{'query':[1],'limit':1,'filter':" + ids + "}")
                                .at("/result/points/0/id")
                                .asString())
                .isEqualTo(uuid(POINTS - 2));
        assertThat(
                        call(
                                        api,
                                        "POST /collections/long_filters/facet",
                                        "{'key':'odd','filter':" + numbers + "}")
                                .at("/result/hits")
                                .toString())
                .isEqualTo("[{\"value\":false,\"count\":600}]");
        call(
                api,
                "POST " + points + "/payload",
                "{'payload':{'seen':true},'filter':" + numbers + "}");
        String seen = "{'must':[{'key':'seen','match':{'value':true}}]}";
        assertThat(count(api, points, seen)).isEqualTo(POINTS / 2);
        call(
                api,
                "PUT " + points,
                "{'points':"
                        + list(4, LongFiltersRoutesIT::point)
                        + ",'update_filter':"
                        + numbers
                        + "}");
        assertThat(count(api, points, seen)).isEqualTo(POINTS / 2 - 2);
        String five =
                "{'key':'n','range':{'gte':%1$d}},".repeat(4) + "{'key':'n','range':{'lte':%1$d}}";
        assertThat(
                        count(
                                api,
                                points,
                                "{'should':"
                                        + list(500, n -> "{'must':[" + five.formatted(n) + "]}")
                                        + "}"))
                .isEqualTo(500);
        call(api, "POST " + points + "/delete", "{'filter':" + alternatives + "}");
        assertThat(count(api, points, "{}")).isEqualTo(POINTS / 2);
        assertThat(count(api, points, seen)).isZero();
    }

    @Test
    void qdrantFiltersTakePolygonsSlicesAndTenants(SharedLayouts layouts) throws IOException {
        Api api = Api.at(layouts.equalNode().qdrantRestPort()).withTimeout(Server.TIMEOUT);
        String points = "/collections/polygons/points";
        call(api, "PUT /collections/polygons", "{'vectors':{'size':1,'distance':'Dot'}}");
        call(
                api,
                "PUT /collections/polygons/index",
                "{'field_name':'k','field_schema':{'type':'keyword','is_tenant':true}}");
        call(api, "PUT " + points, "{'points':" + list(100, LongFiltersRoutesIT::point) + "}");
        String polygon = "{'must':[{'key':'at','geo_polygon':{'exterior':%s,'interiors':[%s]}}]}";

        // The edges of both squares are outside.
        assertThat(count(api, points, polygon.formatted(square(0, 9), square(3, 5))))
                .isEqualTo(64 - 9);
        String open =
                "{'points':[{'lat':0,'lon':0},{'lat':0,'lon':1},{'lat':1,'lon':1},{'lat':1,'lon':0}]}";
        ApiResponse refused =
                send(
                        api,
                        "POST " + points + "/delete",
                        "{'filter':" + polygon.formatted(square(0, 9), open) + "}");
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("geo_polygon.interiors");
        String slice = "{'must':[{'slice':{'total':2,'index':%d}}]}";
        int first = count(api, points, slice.formatted(0));
        assertThat(first).isBetween(30, 70);
        assertThat(count(api, points, slice.formatted(1))).isEqualTo(100 - first);
        String query =
                "{'prefetch':{'query':[1]},'query':{'fusion':'rrf'},'filter':{'must':[{'key':'k','match':{'value':'k7'}}]}}";
        assertThat(
                        call(api, "POST " + points + "/query", query)
                                .at("/result/points")
                                .findValuesAsString("id"))
                .containsExactly(uuid(7));
    }

    @ParameterizedTest
    @EnumSource(names = {"STANDALONE", "COORDINATOR"})
    void aWriteLogsItsLongFilterOnlyForAPageThatHasChanged(Layout layout, SharedLayouts layouts)
            throws IOException {
        Server server = layouts.server(layout);
        Api api = server.api();
        load(api);
        Backend backend = server.context().getBean(Backend.class);
        var name = new CollectionName("long_filters", "c");
        var where = new Condition("n IN (" + evenNumbers() + ")");
        Deadline deadline = Deadline.after(Server.TIMEOUT);
        var logged = new ArrayList<Boolean>();

        new LongFilterWrite(backend.reads(), name, where, deadline)
                .run(
                        200,
                        RequestMemory.unbounded(),
                        (ids, condition, _) -> {
                            if (logged.isEmpty()) {
                                // Between the read and the write, only row 2 stops matching.
                                api.callWithRetry(
                                        "/update", body("ids", List.of(0), "set", Map.of("x", 1)));
                                api.callWithRetry(
                                        "/update", body("ids", List.of(2), "set", Map.of("n", 1)));
                            }
                            logged.add(condition.isLong());
                            return backend.filters().deleteMatching(name, ids, condition, deadline);
                        });

        assertThat(logged).containsExactly(false, true, false, false);
        assertThat(count(api, "has_id(0)")).isZero();
        assertThat(count(api, "has_id(2)")).isOne();
        assertThat(count(api, "true")).isEqualTo(POINTS / 2 + 1);
    }

    @Test
    void writesByLongFiltersSurviveAFailover() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("nodes"), 3)) {
            List<String> uris = nodes.uris();
            Path config =
                    Files.writeString(
                            directory.resolve("cluster.json"),
                            """
                            {"shard_groups": [{"name": "sg0", "primary": "%1$s", "replicas": ["%2$s"]},
                                              {"name": "sg1", "primary": "%3$s", "replicas": []}],
                             "bucket_count": 64, "metadata_owners": ["%3$s"]}
                            """
                                    .formatted(uris.get(0), uris.get(1), uris.get(2)));
            try (Server coordinator = Server.coordinator(config, directory.resolve("cache.json"))) {
                Api api = coordinator.api();
                awaitHealthy(api);
                load(api);
                // This filter exceeds the size of an ordinary message between nodes.
                String padding = (",'" + "x".repeat(1_000) + "'").repeat(5_000);
                api.callWithRetry(
                        "/delete", body("where", "any_in('n'," + evenNumbers() + padding + ")"));
                List<Integer> ids = IntStream.range(0, POINTS).boxed().toList();
                api.callWithRetry(
                        "/update",
                        body("ids", ids, "set", Map.of("half", true), "where", "in_slice(0, 2)"));
                int half = count(api, "half");
                assertThat(half).isBetween(200, 400);
                awaitHealthy(api);

                nodes.stop(0);

                assertThat(count(api, "true")).isEqualTo(POINTS / 2);
                assertThat(count(api, "n IN (" + evenNumbers() + ")")).isZero();
                assertThat(count(api, "half AND in_slice(0, 2)")).isEqualTo(half);
            }
        }
    }

    private static void awaitHealthy(Api api) {
        await().atMost(Server.TIMEOUT)
                .until(() ->
                        api.get("/api/v1/cluster/status")
                                .json()
                                .at("/data/status")
                                .asString("")
                                .equals("healthy"));
    }

    private static void load(Api api) {
        List<Integer> ids = IntStream.range(0, POINTS).boxed().toList();
        api.callWithRetry("/create_database", Map.of("database_name", "long_filters"));
        api.callWithRetry("/required_collection", body());
        api.callWithRetry(
                "/replace",
                body(
                        "ids", ids,
                        "vectors", ids.stream().map(List::of).toList(),
                        "fields", ids.stream().map(id -> Map.of("n", id)).toList()));
    }

    private static Map<String, Object> body(Object... members) {
        var body =
                new HashMap<String, Object>(
                        Map.of("database_name", "long_filters", "collection_name", "c"));
        for (int i = 0; i < members.length; i += 2) body.put((String) members[i], members[i + 1]);
        return body;
    }

    private static String evenNumbers() {
        return IntStream.range(0, VALUES)
                .mapToObj(n -> "" + 2 * n)
                .collect(Collectors.joining(","));
    }

    private static String uuid(int number) {
        return new UUID(0xabcdefL << 32, number).toString();
    }

    private static String point(int n) {
        return "{'id':'%s','vector':[%d],'payload':{'n':%d,'k':'k%d','u':'%s','odd':%b,'at':{'lat':%d,'lon':%d}}}"
                .formatted(
                        uuid(n),
                        n,
                        n,
                        n,
                        uuid(n).toUpperCase(Locale.ROOT),
                        n % 2 == 1,
                        n / 10 % 10,
                        n % 10);
    }

    private static String square(int from, int to) {
        return "{'points':[{'lat':%1$d,'lon':%1$d},{'lat':%1$d,'lon':%2$d},{'lat':%2$d,'lon':%2$d},{'lat':%2$d,'lon':%1$d},{'lat':%1$d,'lon':%1$d}]}"
                .formatted(from, to);
    }

    private static String list(int size, IntFunction<String> element) {
        return IntStream.range(0, size)
                .mapToObj(element)
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static int count(Api api, String where) {
        return api.callWithRetry("/count", body("where", where)).path("count").asInt();
    }

    private static int count(Api api, String points, String filter) throws IOException {
        return call(api, "POST " + points + "/count", "{'filter':" + filter + "}")
                .at("/result/count")
                .asInt();
    }

    private static JsonNode call(Api api, String route, String body) throws IOException {
        return send(api, route, body).orFail(route).json();
    }

    private static ApiResponse send(Api api, String route, String body) throws IOException {
        String[] parts = route.split(" ", 2);
        return api.send(
                parts[0],
                parts[1],
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
