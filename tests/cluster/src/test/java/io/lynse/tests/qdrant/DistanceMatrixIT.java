package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.http.search.DistanceMatrix;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Compares distance matrices with a naive model, on two shard groups and on the native API. */
@ExtendWith(SharedServers.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DistanceMatrixIT {
    private static final int POINTS = 50;
    private static final int NEIGHBORS = 4;

    /** The vectors of each point. A point whose id is a multiple of 7 has none. */
    private final List<double[][]> tokens = new ArrayList<>();

    private SharedLayouts layouts;
    private Api rest;

    @BeforeAll
    void load(SharedLayouts shared) throws IOException {
        layouts = shared;
        rest = Api.at(shared.equalNode().qdrantRestPort());
        String config =
                """
                {'shard_number': 2, 'sparse_vectors': {'sparse': {}}, 'vectors': {
                  'dot': {'size': 3, 'distance': 'Dot'}, 'euclid': {'size': 3, 'distance': 'Euclid'},
                  'multi': {'size': 3, 'distance': 'Dot', 'multivector_config': {'comparator': 'max_sim'}}}}
                """;
        send("PUT", "matrix", config).orFail("create");
        var random = new Random(Long.getLong("lynse.seed", 1));
        var points = new ArrayList<Object>();
        for (int id = 0; id < POINTS; id++) {
            var vectors = new double[1 + id % 3][];
            Arrays.setAll(vectors, _ -> random.doubles(3, -1, 1).toArray());
            tokens.add(vectors);
            Map<String, Object> sparse =
                    Map.of("indices", List.of(id % 10), "values", List.of(vectors[0][0]));
            Map<String, Object> named =
                    Map.of(
                            "dot",
                            vectors[0],
                            "euclid",
                            vectors[0],
                            "multi",
                            vectors,
                            "sparse",
                            sparse);
            points.add(
                    Map.of(
                            "id",
                            id,
                            "vector",
                            id % 7 == 0 ? Map.of() : named,
                            "payload",
                            Map.of("n", id)));
        }
        send("PUT", "matrix/points", Api.JSON.writeValueAsString(Map.of("points", points)))
                .orFail("upsert");
    }

    /** Returns NaN for sparse vectors without a common index. */
    private double score(String using, int from, int to) {
        double[] a = tokens.get(from)[0];
        double[] b = tokens.get(to)[0];
        return switch (using) {
            case "dot" -> dot(a, b);
            case "euclid" -> Math.sqrt(dot(a, a) + dot(b, b) - 2 * dot(a, b));
            case "sparse" -> from % 10 == to % 10 ? a[0] * b[0] : Double.NaN;
            default ->
                    Arrays.stream(tokens.get(from))
                            .mapToDouble(query ->
                                    Arrays.stream(tokens.get(to))
                                            .mapToDouble(stored -> dot(query, stored))
                                            .max()
                                            .orElseThrow())
                            .sum();
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"dot", "euclid", "sparse", "multi"})
    void eachSampledPointGetsItsNearestSampledPoints(String using) throws IOException {
        String request =
                "{'sample': 30, 'limit': %d, 'using': '%s', 'filter': {'must': {'key': 'n',"
                        + " 'range': {'gte': 5}}}}";

        JsonNode matrix = matrix("offsets", request.formatted(NEIGHBORS, using));

        List<Integer> ids = ints(matrix.get("ids"));
        assertThat(ids).hasSize(30).isSorted().doesNotHaveDuplicates();
        assertThat(ids).allMatch(id -> id >= 5 && id % 7 != 0);
        int sign = using.equals("euclid") ? 1 : -1;
        int cell = 0;
        for (int from : ids) {
            List<Integer> nearest =
                    ids.stream()
                            .filter(to -> to != from && !Double.isNaN(score(using, from, to)))
                            .sorted(Comparator.comparing(to -> sign * score(using, from, to)))
                            .limit(NEIGHBORS)
                            .toList();
            for (int to : nearest) {
                assertThat(ids.get(matrix.get("offsets_row").get(cell).asInt())).isEqualTo(from);
                assertThat(ids.get(matrix.get("offsets_col").get(cell).asInt())).isEqualTo(to);
                assertThat(matrix.get("scores").get(cell++).asDouble())
                        .isCloseTo(score(using, from, to), within(1e-5));
            }
        }
        assertThat(matrix.get("scores").size()).isEqualTo(cell).isPositive();
    }

    @Test
    void pairsNameThePointsByTheirIds() throws IOException {
        String request = "{'using': 'dot', 'filter': {'must': {'has_id': [%s]}}}";

        JsonNode pairs = matrix("pairs", request.formatted("9, 7, 3")).get("pairs");

        assertThat(pairs.valueStream().map(pair -> pair.get("a") + ">" + pair.get("b")))
                .containsExactly("3>9", "9>3");
        assertThat(pairs.at("/0/score").asDouble()).isCloseTo(score("dot", 3, 9), within(1e-5));
        assertThat(matrix("pairs", request.formatted("7, 3"))).hasToString("{\"pairs\":[]}");
        assertThat(matrix("offsets", request.formatted("7, 3")).get("ids")).hasToString("[]");
    }

    @Test
    void eachRequestDrawsAnotherSample() throws IOException {
        var samples = new HashSet<List<Integer>>();
        for (int i = 0; i < 3; i++)
            samples.add(ints(matrix("offsets", "{'using': 'dot'}").get("ids")));

        assertThat(samples).hasSizeGreaterThan(1).allMatch(ids -> ids.size() == 10);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'using': 'dot', 'sample': 1} | 422 | sample
                    {'using': 'dot', 'limit': 0} | 422 | limit
                    {'using': 'other'} | 400 | other
                    {'using': 'dot', 'shard_key': 'a'} | 400 | shard_key
                    """)
    void refuses(String request, int status, String named) throws IOException {
        ApiResponse response = send("POST", "matrix/points/search/matrix/pairs", request);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.json().at("/status/error").asString()).contains(named);
    }

    @Test
    void aLimitIsExceededOnlyIfEnoughPointsExist() throws IOException {
        assertThat(
                        matrix("pairs", "{'using': 'dot', 'sample': 999999, 'limit': 999999}")
                                .get("pairs"))
                .hasSize(42 * 41);
        List<Integer> ids = IntStream.rangeClosed(0, DistanceMatrix.SAMPLE_MAX).boxed().toList();
        Map<String, Object> batch =
                Map.of("ids", ids, "vectors", ids.stream().map(List::of).toList());
        send("PUT", "large_matrix", "{'vectors': {'size': 1, 'distance': 'Dot'}}").orFail("create");
        send("PUT", "large_matrix/points", Api.JSON.writeValueAsString(Map.of("batch", batch)))
                .orFail("upsert");

        for (String request : List.of("{'sample': 999999}", "{'sample': 2000, 'limit': 501}")) {
            ApiResponse response = send("POST", "large_matrix/points/search/matrix/pairs", request);
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.text()).contains("at most");
        }
    }

    @ParameterizedTest
    @EnumSource(Layout.class)
    void theNativeApiHasMatricesInEveryLayout(Layout layout) throws IOException {
        Api api = layouts.server(layout).api();
        api.call("/create_database", Map.of("database_name", "matrix"));
        api.call("/required_collection", body(Map.of("dim", 1)));
        List<Integer> ids = List.of(1, 2, 3, 4);
        api.call(
                "/add",
                body(
                        Map.of(
                                "ids", ids,
                                "vectors", ids.stream().map(List::of).toList(),
                                "fields", ids.stream().map(id -> Map.of("n", id)).toList())));

        JsonNode items =
                api.call("/distance_matrix", body(Map.of("k", 1, "where", "n > 1"))).get("items");

        assertThat(items)
                .hasToString(
                        "{\"columns\":[2,2,1],\"ids\":[2,3,4],\"rows\":[0,1,2],\"scores\":[8.0,12.0,12.0]}");
        for (Map<String, ?> invalid :
                List.<Map<String, ?>>of(
                        Map.of("sample", 1), Map.of("vector_field", "x"), Map.of("idf", true))) {
            assertThat(api.post("/distance_matrix", body(invalid)).status()).isEqualTo(400);
        }
    }

    private static Map<String, Object> body(Map<String, ?> members) {
        var body = new HashMap<String, Object>(members);
        body.put("database_name", "matrix");
        body.put("collection_name", "rows");
        return body;
    }

    private static double dot(double[] a, double[] b) {
        return IntStream.range(0, a.length).mapToDouble(i -> a[i] * b[i]).sum();
    }

    private static List<Integer> ints(JsonNode array) {
        return array.valueStream().map(JsonNode::asInt).toList();
    }

    private JsonNode matrix(String form, String request) throws IOException {
        return send("POST", "matrix/points/search/matrix/" + form, request)
                .orFail(request)
                .json()
                .get("result");
    }

    private ApiResponse send(String method, String path, String singleQuoted) throws IOException {
        return rest.send(
                method,
                "/collections/" + path,
                Map.of("Content-Type", "application/json"),
                singleQuoted.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
