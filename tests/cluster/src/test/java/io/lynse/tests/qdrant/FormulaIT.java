package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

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

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Checks formula queries on a collection with two shard groups, and on the native API. */
@ExtendWith(SharedServers.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FormulaIT {
    private static final int POINTS = 60;
    private static final int FORMULAS = 100;

    /** The first prefetch returns the 30 highest ids, and the second the 40 lowest. */
    private static final List<Object> PREFETCHES =
            List.of(
                    Map.of("query", List.of(0.125), "limit", 30),
                    Map.of("query", List.of(-0.25), "limit", 40));

    private final long seed = Long.getLong("lynse.seed", 1);
    private final NaiveFormulas model = new NaiveFormulas(new Random(seed));
    private final List<NaiveFormulas.Point> points = new ArrayList<>();
    private Api rest;

    @BeforeAll
    void load(SharedLayouts layouts) throws IOException {
        rest = Api.at(layouts.equalNode().qdrantRestPort());
        send("PUT", "", "{'vectors': {'size': 1, 'distance': 'Dot'}, 'shard_number': 2}")
                .orFail("create");
        for (int id = 0; id < POINTS; id++) {
            Map<String, Object> payload = model.payload();
            payload.put("group", id % 3);
            payload.put("mixed", id == 50 ? "none" : id);
            payload.put("indexed", id == 50 ? "none" : id);
            var scores = new HashMap<Integer, Double>();
            if (id >= 30) scores.put(0, 0.125 * id);
            if (id < 40) scores.put(1, -0.25 * id);
            points.add(new NaiveFormulas.Point(payload, scores));
        }
        upsert(0, 45);
        // Some points are then in segments, some in memtables, and some are replaced.
        layouts.equalNode()
                .api()
                .call(
                        "/checkpoint",
                        Map.of("database_name", "qdrant", "collection_name", "formula"));
        upsert(35, POINTS);
        send("PUT", "/index", "{'field_name': 'indexed', 'field_schema': 'integer'}")
                .orFail("index");
    }

    @Test
    void randomFormulasMatchTheNaiveModel() throws IOException {
        int succeeded = 0;
        for (int round = 0; round < FORMULAS; round++) {
            NaiveFormulas.Case formula = model.formula(round % 5);
            String description = "seed " + seed + ": " + formula.json();
            ApiResponse response =
                    rest.post(
                            "/collections/formula/points/query",
                            Map.of(
                                    "prefetch",
                                    PREFETCHES,
                                    "query",
                                    Map.of(
                                            "formula",
                                            formula.json(),
                                            "defaults",
                                            NaiveFormulas.DEFAULTS),
                                    "limit",
                                    POINTS));
            double[] expected;
            try {
                expected =
                        points.stream()
                                .mapToDouble(p -> NaiveFormulas.finite((float) formula.at(p)))
                                .toArray();
            } catch (ArithmeticException notFinite) {
                assertThat(response.status()).as(description).isEqualTo(400);
                assertThat(response.text()).as(description).contains("non-finite");
                continue;
            }
            JsonNode hits = response.orFail(description).json().at("/result/points");
            assertThat(ids(hits)).as(description).hasSize(POINTS).doesNotHaveDuplicates();
            assertThat(hits.findValues("score").stream().map(JsonNode::asDouble).toList())
                    .as(description)
                    .isSortedAccordingTo(Comparator.reverseOrder());
            for (JsonNode hit : hits) {
                double score = expected[hit.get("id").asInt()];
                assertThat(hit.get("score").asDouble())
                        .as(description)
                        .isCloseTo(score, within(1e-4 * Math.max(1, Math.abs(score))));
            }
            succeeded++;
        }
        assertThat(succeeded).as("seed " + seed).isGreaterThan(FORMULAS / 4);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    an inclusive threshold | 'query': {'formula': '$score'}, 'score_threshold': 57 | [59, 58, 57]
                    an offset | 'query': {'formula': {'neg': '$score'}}, 'offset': 2, 'limit': 2 | [42, 43]
                    ties by id | 'query': {'formula': {'has_id': [55, 44]}}, 'limit': 3 | [44, 55, 40]
                    a filter | 'query': {'formula': 'mixed'}, 'filter': {'must_not': {'has_id': [50, 59]}}, 'limit': 1 | [58]
                    a guarded key | 'query': {'formula': {'mult': [{'has_id': [41]}, 'mixed']}}, 'limit': 1 | [41]
                    an index hides other types | 'query': {'formula': 'indexed', 'defaults': {'indexed': 99}}, 'limit': 2 | [50, 59]
                    """)
    void ranksTheTwentyHighestIds(String name, String request, String expected) throws IOException {
        assertThat(ids(query("'prefetch': {'query': [1], 'limit': 20}, " + request)))
                .hasToString(expected);
    }

    @Test
    void aFormulaCanBeAPrefetchOfAnother() throws IOException {
        JsonNode hits =
                query(
                        """
                        'prefetch': {'prefetch': {'query': [1], 'limit': 20},
                                     'query': {'formula': {'neg': '$score'}}, 'limit': 3},
                        'query': {'formula': {'abs': '$score'}}, 'with_payload': ['group']
                        """);

        assertThat(ids(hits)).containsExactly(42, 41, 40);
        assertThat(hits.at("/1/payload/group").asInt()).isEqualTo(2);
    }

    @Test
    void groupsAreOrderedByTheFormula() throws IOException {
        String request =
                """
                {'prefetch': {'query': [1], 'limit': 60}, 'group_by': 'group', 'group_size': 2,
                 'query': {'formula': {'exp_decay': {'x': '$score', 'target': 10.25}}}, 'limit': 2}
                """;

        JsonNode groups =
                send("POST", "/points/query/groups", request)
                        .orFail("groups")
                        .json()
                        .at("/result/groups");

        assertThat(groups.valueStream().map(group -> ids(group.get("hits"))))
                .containsExactly(List.of(10, 13), List.of(11, 8));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'absent' | 400 | Expected number value for absent
                    'absent', 'defaults': {'absent': 'text'} | 400 | Expected number value for absent
                    'mixed', 'defaults': {'mixed': 1} | 400 | id 50
                    {'datetime_key': 'color'} | 400 | Expected datetime value for color
                    {'div': {'left': 1, 'right': 'group'}} | 400 | non-finite
                    '$rank' | 400 | $rank
                    1, 'defaults': {'$score': 'high'} | 422 | query.defaults
                    {'datetime': 'today'} | 400 | today
                    {'exp_decay': {'x': 1, 'midpoint': 1}} | 400 | midpoint
                    {'exp_decay': {'x': 1}, 'scale': 2} | 400 | scale
                    {'pow': {'base': 1}} | 400 | exponent
                    {'median': [1, 2]} | 400 | median
                    {'geo_distance': {'origin': {'lat': 91, 'lon': 0}, 'to': 'place'}} | 400 | origin
                    """)
    void refuses(String formula, int status, String named) throws IOException {
        String request = "{'prefetch': {'query': [1], 'limit': 20}, 'query': {'formula': %s}}";

        ApiResponse response = send("POST", "/points/query", request.formatted(formula));

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.json().at("/status/error").asString()).contains(named);
    }

    @Test
    void aFormulaNeedsAPrefetch() throws IOException {
        ApiResponse response = send("POST", "/points/query", "{'query': {'formula': 1}}");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains("without prefetches");
    }

    @ParameterizedTest
    @EnumSource(Layout.class)
    void theNativeApiHasFormulasInEveryLayout(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        api.call("/create_database", Map.of("database_name", "formula"));
        post(api, "/required_collection", "'dim': 1").orFail("create");
        post(
                        api,
                        "/add",
                        "'ids': [1, 2, 3], 'vectors': [[1], [1], [1]], 'fields': [{'n': 5}, {'n':"
                                + " 7}, {}]")
                .orFail("add");
        String boosted =
                """
                'formula': {'sum': [{'score': 1, 'default': 100}, {'where': 'n > 6'}]},
                'ids': [3, 2, 1, 9], 'scores': [[0, 0, 0, 0], [0.5, 2, null, 4]]
                """;

        assertThat(ranking(api, boosted)).isEqualTo("[1,2,3] [100.0,3.0,0.5]");
        assertThat(ranking(api, "'formula': {'field': 'n'}, 'where': 'n > 0'"))
                .isEqualTo("[2,1] [7.0,5.0]");
        for (String invalid :
                List.of(
                        "'formula': {'field': 'n'}",
                        "'formula': {'score': 0}",
                        "'formula': {'where': 'n >'}",
                        "'formula': 1, 'query': [1]",
                        "'formula': 1, 'ids': [1, 1], 'scores': [[1, 2]]",
                        "'formula': 1, 'ids': [1, 2], 'scores': [[1]]")) {
            assertThat(post(api, "/score_search", "'strategy': 'formula', " + invalid).status())
                    .as(invalid)
                    .isEqualTo(400);
        }
    }

    private static String ranking(Api api, String members) throws IOException {
        JsonNode items =
                post(api, "/score_search", "'strategy': 'formula', " + members)
                        .orFail(members)
                        .params()
                        .get("items");
        return items.get("ids") + " " + items.get("scores");
    }

    private static ApiResponse post(Api api, String path, String members) throws IOException {
        String body = "{'database_name': 'formula', 'collection_name': 'rows', " + members + "}";
        return api.postJson(path, body.replace('\'', '"'));
    }

    private void upsert(int from, int to) throws IOException {
        var list = new ArrayList<Object>();
        for (int id = from; id < to; id++)
            list.add(Map.of("id", id, "vector", List.of(id), "payload", points.get(id).payload()));
        send("PUT", "/points", Api.JSON.writeValueAsString(Map.of("points", list)))
                .orFail("upsert");
    }

    private JsonNode query(String members) throws IOException {
        return send("POST", "/points/query", "{" + members + "}")
                .orFail(members)
                .json()
                .at("/result/points");
    }

    private static List<Integer> ids(JsonNode hits) {
        return hits.valueStream().map(hit -> hit.get("id").asInt()).toList();
    }

    private ApiResponse send(String method, String path, String singleQuoted) throws IOException {
        return rest.send(
                method,
                "/collections/formula" + path,
                Map.of("Content-Type", "application/json"),
                singleQuoted.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
