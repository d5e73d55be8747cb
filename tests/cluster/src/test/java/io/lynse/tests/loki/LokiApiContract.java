package io.lynse.tests.loki;

import static io.lynse.tests.loki.GeneratedLogs.END;
import static io.lynse.tests.loki.GeneratedLogs.SECOND;
import static io.lynse.tests.loki.GeneratedLogs.START;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The requests of Grafana's Loki data source, which every layout must serve. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // A subclass calls load() before the tests.
abstract class LokiApiContract {
    private List<Api> nodes;
    private GeneratedLogs logs;
    private long seed;
    private int rounds;
    private final AtomicInteger requests = new AtomicInteger();

    final void load(List<Api> nodes, int entries, int defaultRounds, long defaultSeed)
            throws IOException {
        this.nodes = nodes;
        rounds = Integer.getInteger("lynse.rounds", defaultRounds);
        seed = Long.getLong("lynse.seed", defaultSeed);
        System.out.println("seed " + seed);
        logs = GeneratedLogs.push(client(), "loki-generated", entries, new Random(seed));
    }

    /** Returns a client of the next node. */
    final LokiClient client() {
        return new LokiClient(nodes.get(requests.getAndIncrement() % nodes.size()));
    }

    @Test
    void generatedQueriesEqualTheNaiveEvaluation() throws IOException {
        var random = new Random(seed);
        for (Api node : nodes)
            new ModelComparison(new LokiClient(node), logs, random).compareQueries(rounds);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pagingOverEqualTimestampsLosesNothing(boolean forward) throws IOException {
        new ModelComparison(client(), logs, new Random(seed)).comparePages(forward);
    }

    @Test
    void saveAndTestGetsOneSampleOfTwo() throws IOException {
        assertThat(
                        client().send(
                                        "query",
                                        "query",
                                        "vector(1)+vector(1)",
                                        "time",
                                        4_000_000_000L,
                                        "direction",
                                        "backward")
                                .text())
                .startsWith(
"""
{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[4000000000,"2"]}],"stats":{\
""");
        assertThat(client().get("query", "query", "1/4", "time", "1.5").at("/data/result"))
                .hasToString("[1.5,\"0.25\"]");
        assertThat(client().get("status/buildinfo").required("revision").asString())
                .startsWith("lynse");
    }

    @Test
    void exploreGetsLabelsByCategory() throws IOException {
        JsonNode data =
                get(
                                "query_range",
                                logs.selector() + " |= `` | json | __error__=`` | trace=`t1`",
                                "step",
                                "2000ms",
                                "limit",
                                1000,
                                "direction",
                                "backward")
                        .required("data");
        assertThat(data.propertyNames())
                .containsExactly("resultType", "encodingFlags", "result", "stats");
        assertThat(LokiClient.entries(data.required("result")))
                .containsExactlyInAnyOrderElementsOf(
                        logs.entries().stream()
                                .filter(entry ->
                                        entry.line().startsWith("{")
                                                && entry.label("trace").equals("t1"))
                                .map(Entry::withoutMetadata)
                                .toList());
        JsonNode categories = data.at("/result/0/values/0/2");
        assertThat(LokiClient.labels(categories.required("structuredMetadata")))
                .containsEntry("trace", "t1")
                .doesNotContainKey("status");
        assertThat(LokiClient.labels(categories.required("parsed")))
                .containsEntry("app_extracted", "inner")
                .containsKey("status");
    }

    @Test
    void theLogVolumeCountsEachEntryOnce() throws IOException {
        JsonNode volume =
                get(
                        "query_range",
                        "sum by (level, detected_level) (count_over_time("
                                + logs.selector()
                                + " | drop __error__[2s]))",
                        "step",
                        "2000ms");
        assertThat(totals(volume, "detected_level")).isEqualTo(expectedTotals("level", _ -> 1));
    }

    @Test
    void anAlertRuleGetsAnInstantVector() throws IOException {
        JsonNode vector =
                client().get(
                                "query",
                                "query",
                                "sum by (host) (count_over_time(" + logs.selector() + "[5m])) > 0",
                                "time",
                                END);
        assertThat(totals(vector, "host")).isEqualTo(expectedTotals("host", _ -> 1));
    }

    @Test
    void theBuilderGetsLabelsValuesAndSeries() throws IOException {
        List<String> names =
                List.of(
                        "app",
                        "env",
                        "host",
                        "index",
                        "level",
                        "service_name",
                        "source",
                        "sourcetype");
        assertThat(strings(get("labels", logs.selector()).required("data"))).isEqualTo(names);
        assertThat(strings(get("label", "").required("data"))).containsAll(names);
        assertThat(get("labels", "{index=`loki-none`}").required("data")).isEmpty();
        for (String name : names)
            assertThat(strings(get("label/" + name + "/values", logs.selector()).required("data")))
                    .containsExactlyElementsOf(expectedTotals(name, _ -> 1).keySet());
        JsonNode series =
                get(
                        "series",
                        "",
                        "match[]",
                        "{index=`loki-generated`, app=`json`}",
                        "match[]",
                        logs.selector());
        assertThat(series.required("data").valueStream().map(LokiClient::labels))
                .containsExactlyInAnyOrderElementsOf(streams());
        assertThat(get("detected_labels", logs.selector()).at("/detectedLabels/0"))
                .hasToString("{\"label\":\"app\",\"cardinality\":3}");
    }

    @Test
    void detectedFieldsHaveTypesParsersAndValues() throws IOException {
        var fields = new HashMap<String, String>();
        for (JsonNode field :
                get("detected_fields", logs.selector(), "limit", 1000).required("fields"))
            fields.put(
                    field.required("label").asString(),
                    field.required("type").asString() + " " + strings(field.required("parsers")));
        assertThat(fields)
                .containsAllEntriesOf(
                        Map.of(
                                "status",
                                "int [json, logfmt]",
                                "req_cost",
                                "float [json, logfmt]",
                                "size",
                                "bytes [json, logfmt]",
                                "msg",
                                "string [logfmt]",
                                "trace",
                                "string []"))
                .doesNotContainKeys("host", "__error__");
        assertThat(strings(get("detected_field/status/values", logs.selector()).required("values")))
                .containsExactly("200", "404", "500");
    }

    @Test
    void statisticsAndVolumesAreExact() throws IOException {
        JsonNode stats = get("index/stats", logs.selector());
        long bytes = logs.entries().stream().mapToLong(Entry::bytes).sum();
        assertThat(stats.required("streams").asInt()).isEqualTo(streams().size());
        assertThat(stats.required("entries").asInt()).isEqualTo(logs.entries().size());
        assertThat(stats.required("bytes").asLong()).isEqualTo(bytes);
        assertThat(get("index/stats", "{index=`loki-none`}").required("entries").asInt()).isZero();
        for (String route : List.of("index/volume", "index/volume_range")) {
            assertThat(totals(get(route, logs.selector()), "index"))
                    .isEqualTo(Map.of(logs.index(), bytes));
            assertThat(totals(get(route, logs.selector(), "targetLabels", "env", "step", 7), "env"))
                    .isEqualTo(expectedTotals("env", Entry::bytes));
            assertThat(
                            totals(
                                    get(
                                            route,
                                            logs.selector(),
                                            "aggregateBy",
                                            "labels",
                                            "limit",
                                            1),
                                    "app"))
                    .isEqualTo(Map.of("", bytes));
        }
    }

    @Test
    void patternsCountEachEntryOnceAndWorkAsFilters() throws IOException {
        long total = 0;
        for (JsonNode pattern : get("patterns", logs.selector(), "step", "10s").required("data")) {
            for (JsonNode sample : pattern.required("samples")) {
                assertThat(sample.get(0).asLong() * SECOND).isBetween(START, END - 10 * SECOND);
                total += sample.get(1).asLong();
            }
            assertThat(
                            get(
                                            "query_range",
                                            logs.selector() + " |> " + pattern.required("pattern"),
                                            "limit",
                                            1)
                                    .at("/data/result"))
                    .as("%s", pattern)
                    .hasSize(1);
        }
        assertThat(total).isEqualTo(logs.entries().size());
    }

    @Test
    void theContextOfALineHasEachEntryOfItsStreamOnce() throws IOException {
        Entry row =
                LokiClient.entries(
                                get("query_range", logs.selector(), "limit", 99).at("/data/result"))
                        .getLast();
        String selector =
                strings(get("labels", "").required("data")).stream()
                        .filter(row.labels()::containsKey)
                        .map(name -> name + "=\"" + row.label(name) + "\"")
                        .collect(Collectors.joining(",", "{", "}"));
        long time = row.timeNanos();
        var context = new ArrayList<Entry>();
        context.addAll(
                LokiClient.entries(
                        client().get(
                                        "query_range",
                                        "query",
                                        selector,
                                        "start",
                                        time - 7200 * SECOND,
                                        "end",
                                        time,
                                        "direction",
                                        "backward")
                                .at("/data/result")));
        context.addAll(
                LokiClient.entries(
                        client().get(
                                        "query_range",
                                        "query",
                                        selector,
                                        "start",
                                        time,
                                        "end",
                                        time + 7200 * SECOND,
                                        "direction",
                                        "forward")
                                .at("/data/result")));
        assertThat(context)
                .containsExactlyInAnyOrderElementsOf(
                        logs.entries().stream()
                                .map(Entry::withoutMetadata)
                                .filter(entry ->
                                        entry.labels()
                                                .entrySet()
                                                .containsAll(row.labels().entrySet()))
                                .toList());
    }

    @Test
    void everyQueryOfTheProvisionedDashboardHasResults() throws IOException {
        JsonNode dashboard =
                Api.JSON.readTree(Repository.root().resolve("docker/grafana/dashboards/logs.json"));
        UnaryOperator<String> expand =
                text ->
                        text.replace("$index", ".+")
                                .replace("$host", ".*")
                                .replace("$search", "")
                                .replace("$__auto", "2s")
                                .replace("$__range", "60s");
        assertThat(dashboard.findParents("expr")).isNotEmpty();
        for (JsonNode target : dashboard.findParents("expr")) {
            String query = expand.apply(target.required("expr").asString());
            JsonNode response =
                    target.required("queryType").asString().equals("instant")
                            ? client().get("query", "query", query, "time", END)
                            : get("query_range", query, "step", "2000ms");
            assertThat(response.at("/data/result")).as("%s", query).isNotEmpty();
        }
        for (JsonNode variable : dashboard.findParents("stream")) {
            assertThat(
                            get(
                                            "label/"
                                                    + variable.required("label").asString()
                                                    + "/values",
                                            expand.apply(variable.required("stream").asString()))
                                    .required("data"))
                    .isNotEmpty();
        }
    }

    @Test
    void aBurstOfPanelsBeyondTheQueryLimitIsServed() throws Exception {
        LokiClient client = client();
        Callable<JsonNode> panel =
                () ->
                        client.get(
                                "query",
                                "query",
                                "sum by (app) (bytes_over_time(" + logs.selector() + "[1m]))",
                                "time",
                                END);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<JsonNode> response : threads.invokeAll(Collections.nCopies(30, panel)))
                assertThat(totals(response.get(), "app"))
                        .isEqualTo(expectedTotals("app", Entry::bytes));
        }
    }

    @Test
    void aTailDeliversStoredAndNewEntriesOnce() throws IOException {
        List<Entry> entries =
                logs.entries().stream().map(entry -> entry.with("index", "loki-tail")).toList();
        List<Entry> matches =
                entries.stream().filter(entry -> !entry.line().contains("POST")).toList();
        client().push(entries.subList(0, 50));
        Api api = client().api();
        try (var tail =
                new TailClient(
                        api, Map.of(), "query", "{index=`loki-tail`} != `POST`", "start", START)) {
            client().push(entries.subList(50, entries.size()));
            assertThat(tail.awaitEntries(matches.size()))
                    .containsExactlyInAnyOrderElementsOf(matches);
            assertThat(api.metric("lynse_tail_sessions")).isPositive();
        }
        await().atMost(Server.TIMEOUT).until(() -> api.metric("lynse_tail_sessions") == 0);
    }

    @Test
    void aTailIsRefusedBeforeTheUpgrade() throws IOException {
        Api api = client().api();
        assertThat(TailClient.handshakeStatus(api, Map.of("Origin", api.base()), logs.selector()))
                .isEqualTo(101);
        assertThat(
                        TailClient.handshakeStatus(
                                api.withKey(""),
                                Map.of("Origin", "http://127.0.0.1:1"),
                                logs.selector()))
                .isEqualTo(403);
        assertThat(TailClient.handshakeStatus(api, Map.of(), "rate({a=`b`}[1m])")).isEqualTo(400);
        assertError(client().send("tail", "query", logs.selector()), 400, "WebSocket");
        String metricTail = "tail?" + LokiClient.encode("query", "rate({a=`b`}[1m])");
        var eventStream = Map.of("Accept", "text/event-stream");
        assertError(
                api.send("GET", LokiClient.PREFIX + metricTail, eventStream, new byte[0]),
                400,
                "stream selector");
    }

    @Test
    void errorsArePlainTextAndNameTheirCause() throws IOException {
        assertError(client().send("query_range"), 400, "query");
        assertError(client().send("query", "query", logs.selector()), 400, "query_range");
        assertError(
                client().send("query_range", "query", "nonsense({a=`b`}[1m])"), 400, "nonsense");
        assertError(client().send("query_range", "query", "vector(1)", "step", "1ms"), 400, "step");
        for (String name : List.of("start", "end", "since", "limit", "direction", "interval"))
            assertError(
                    client().send("query_range", "query", logs.selector(), name, "x"), 400, name);
        assertError(client().send("label/a'b/values"), 400, "label name");
        assertError(
                client().api()
                        .send(
                                "GET",
                                LokiClient.PREFIX + "labels",
                                Map.of("X-Scope-OrgID", "team*"),
                                new byte[0]),
                400,
                "X-Scope-OrgID");
        assertError(client().send("label/a%5Cb/values"), 400, "Invalid URI");
        assertError(client().send("rules/team"), 404, "rules API");
        assertError(client().api().postJson(LokiClient.PREFIX + "delete", ""), 404, "delete API");
        assertError(
                client().api().postJson(LokiClient.PREFIX + "labels", "{}"), 415, "Content-Type");
    }

    static void assertError(ApiResponse response, int status, String cause) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.headers().firstValue("Content-Type").orElseThrow())
                .startsWith("text/plain");
        assertThat(response.text()).contains(cause);
    }

    private JsonNode get(String route, String query, Object... more) throws IOException {
        return client().get(
                        route,
                        Stream.concat(
                                        Stream.of("query", query, "start", START, "end", END),
                                        Arrays.stream(more))
                                .toArray());
    }

    private List<Map<String, String>> streams() {
        return logs.entries().stream()
                .map(entry -> entry.withoutMetadata().labels())
                .distinct()
                .toList();
    }

    private Map<String, Long> expectedTotals(String label, ToLongFunction<Entry> value) {
        return logs.entries().stream()
                .filter(entry -> entry.labels().containsKey(label))
                .collect(
                        Collectors.groupingBy(
                                entry -> entry.label(label),
                                TreeMap::new,
                                Collectors.summingLong(value)));
    }

    private static Map<String, Long> totals(JsonNode response, String label) {
        var totals = new TreeMap<String, Long>();
        for (JsonNode series : response.at("/data/result")) {
            for (JsonNode point :
                    series.has("value") ? List.of(series.get("value")) : series.required("values"))
                totals.merge(
                        series.required("metric").required(label).asString(),
                        Long.valueOf(point.get(1).stringValue()),
                        Long::sum);
        }
        return totals;
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::stringValue).toList();
    }
}
