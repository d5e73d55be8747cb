package io.lynse.tests.loki;

import static io.lynse.tests.loki.GeneratedLogs.SECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Walks the pages of Grafana Logs Drilldown in each layout. As in Drilldown, each query is built
 * from an earlier response. The last tests cover the requests of logcli and of health checks.
 */
@ExtendWith(SharedServers.class)
@ParameterizedClass
@EnumSource(Layout.class)
class DrilldownIT {
    /** No other test has events in this minute, so that a selector needs no stream. */
    private static final long START = 1_651_000_020 * SECOND;

    private static final int LINES = 24;
    private static final String PARSERS = " | json  | logfmt | drop __error__, __error_details__ ";
    private static final String CHECKOUT = "{service_name=\"checkout\"}";
    private static final String MAILER = "{service_name=\"mailer\"}";

    private final LokiClient client;

    DrilldownIT(Layout layout, SharedLayouts servers) throws IOException {
        client = new LokiClient(servers.server(layout).api());
    }

    @BeforeAll
    static void pushToEachLayout(SharedLayouts servers) throws IOException {
        for (Layout layout : Layout.values()) pushLogs(servers.server(layout).api());
    }

    private static void pushLogs(Api api) throws IOException {
        List<Object> streams =
                List.of(
                        stream(
                                Map.of("app", "checkout", "zone", "east", "worker", "17"),
                                DrilldownIT::order),
                        stream(Map.of("app", "mailer", "zone", "east"), DrilldownIT::mail),
                        stream(Map.of("app", "mailer", "zone", "west"), DrilldownIT::mixed));
        assertThat(api.post(LokiClient.PREFIX + "push", Map.of("streams", streams)).status())
                .isEqualTo(204);
        String event =
                """
                {"timestamp":"%s","service":"billing","host":"b1","invoice":{"lines":[1,2],"total":9.5}}
                """
                        .formatted(Instant.EPOCH.plusNanos(START + SECOND));
        api.postJson("/api/v1/ingest/raw?index=drilldown", event).orFail("ingest");
    }

    private static Object stream(Map<String, String> labels, IntFunction<String> line) {
        var withIndex = new HashMap<>(labels);
        withIndex.put("index", "drilldown");
        return Map.of(
                "stream",
                withIndex,
                "values",
                IntStream.range(0, LINES)
                        .mapToObj(n ->
                                List.of(
                                        Long.toString(START + (2 * n + 1) * SECOND),
                                        line.apply(n),
                                        Map.of("tenant", "t" + n % 2)))
                        .toList());
    }

    private static String order(int n) {
        return
"""
{"level":"%s","msg":"order %d placed by id=%d now","cart":{"total price":%d.5,"gift":%b},\
"zone":"z","took":"%dms","tags":["a"],"say \\"hi\\"":1,%s}\
"""
                .formatted(
                        n % 4 == 0 ? "error" : "info",
                        n,
                        n,
                        n,
                        n % 2 == 0,
                        n,
                        n % 2 == 0 ? "\"a_b\":1" : "\"a\":{\"b\":2}");
    }

    private static String mail(int n) {
        return "level=warn msg=\"mail %d deferred\" size=%dKiB tries=%d".formatted(n, n + 1, n % 3);
    }

    /** One statement in several envelopes, and lines whose spacing and member order vary. */
    private static String mixed(int n) {
        return switch (n % 8) {
            case 0 -> "mail " + n + " deferred";
            case 1 -> "mail   -" + n + " deferred ";
            case 2 -> "{\"mail\":1,\"msg\":\"mail " + n + " deferred\"}";
            case 3 -> "{\"queue\":\"bulk\",\"depth\":" + n + "}";
            case 4 -> "{\"depth\":" + n + ", \"queue\":\"bulk\"}";
            case 5 -> "\033[31mERROR\033[0m relay <mx" + n + "> said `no`";
            case 6 -> "relay crashed\njava.io.IOException: pipe " + n + "\n\tat Relay.send";
            default -> "{\"torn\":" + n + ",\"by";
        };
    }

    @Test
    void theStartPageListsServicesWithTheirLevelsAndLines() throws IOException {
        JsonNode config = client.get("drilldown-limits");
        assertThat(config.required("pattern_ingester_enabled").booleanValue()).isTrue();
        int linesMax = config.requiredAt("/limits/max_entries_limit_per_query").intValue();
        assertThat(send("query_range", CHECKOUT, "limit", linesMax + 1).status()).isEqualTo(400);

        assertThat(
                        totals(
                                get("index/volume", "{service_name=~`.+`}", "limit", 5000),
                                "service_name"))
                .containsOnlyKeys("billing", "checkout", "mailer");
        assertThat(
                        totals(
                                get(
                                        "index/volume",
                                        "{service_name=~`(?i).*CHECK.*`, zone=\"east\"}"),
                                "service_name"))
                .isEqualTo(
                        Map.of(
                                "checkout",
                                (double)
                                        IntStream.range(0, LINES)
                                                .map(n -> order(n).length())
                                                .sum()));
        assertThat(get("index/volume", CHECKOUT, "limit", 0).at("/data/result")).hasSize(1);
        assertThat(get("detected_labels", "").findValuesAsString("label"))
                .contains("service_name", "zone");
        for (String source :
                List.of(
                        "count_over_time({ service_name=\"checkout\" } [10s])",
                        "sum_over_time({__aggregated_metric__=`checkout` } | logfmt | unwrap count"
                                + " [10s])",
                        "sum_over_time({__aggregated_metric__=~`.+` } | logfmt | worker=`17` |"
                                + " unwrap count [10s])"))
            assertThat(metric("sum by (detected_level) (" + source + ")", "detected_level"))
                    .as("%s", source)
                    .isEqualTo(Map.of("error", 6.0, "info", 18.0));
        assertThat(
                        lines(
                                "{service_name=`checkout` } | detected_level=`error`" + PARSERS,
                                "limit",
                                linesMax))
                .hasSize(6);
        // Without shards, Drilldown does not split its queries.
        assertThat(get("label/__stream_shard__/values", CHECKOUT).required("data")).isEmpty();
    }

    @Test
    void everyDetectedLabelHasABreakdown() throws IOException {
        JsonNode labels = get("detected_labels", MAILER).required("detectedLabels");
        assertThat(labels.findValuesAsString("label"))
                .contains("app", "service_name", "zone")
                .doesNotContain("tenant", "tries");
        for (JsonNode label : labels) {
            String name = label.required("label").stringValue();
            Map<String, Double> counts =
                    metric(
                            "sum(count_over_time({service_name=\"mailer\" ,%s != \"\"} [10s])) by (%1$s)"
                                    .formatted(name),
                            name);
            assertThat(counts).hasSize(label.required("cardinality").intValue());
            assertThat(strings(get("label/" + name + "/values", MAILER).required("data")))
                    .containsExactlyElementsOf(counts.keySet());
        }
        assertThat(get("detected_labels", CHECKOUT).findValuesAsString("label"))
                .as("a label with only numbers is omitted")
                .doesNotContain("worker");
    }

    @Test
    void detectedFieldsHaveTypesParsersAndPaths() throws IOException {
        var fields = new TreeMap<String, String>();
        for (JsonNode field : get("detected_fields", CHECKOUT + PARSERS).required("fields"))
            fields.put(
                    field.required("label").stringValue(),
                    Stream.of("type", "cardinality", "parsers", "jsonPath")
                            .filter(field::has)
                            .map(member -> field.get(member).toString().replace("\"", ""))
                            .collect(Collectors.joining(" ")));
        assertThat(fields)
                .isEqualTo(
                        Map.of(
                                "a_b", "int 2 [json]",
                                "cart_gift", "boolean 2 [json] [cart,gift]",
                                "cart_total_price", "float 24 [json] [cart,total price]",
                                "detected_level", "string 2 null",
                                "level", "string 2 [json] [level]",
                                "msg", "string 24 [json] [msg]",
                                "say__hi_", "int 1 [json]",
                                "tenant", "string 2 null",
                                "took", "duration 24 [json] [took]",
                                "zone_extracted", "string 1 [json] [zone]"));
    }

    @Test
    void everyDetectedFieldHasABreakdownWithItsValues() throws IOException {
        for (String selector : List.of(CHECKOUT, MAILER, "{service_name=\"billing\"}")) {
            JsonNode fields = get("detected_fields", selector + PARSERS).required("fields");
            assertThat(fields.size()).isGreaterThan(2);
            for (JsonNode field : fields) {
                String name = field.required("label").stringValue();
                String lines = selector + parserOf(field) + " | " + name + "!=\"\"";
                assertThat(
                                metric(
                                                "sum by (%s) (count_over_time(%s [10s]))"
                                                        .formatted(name, lines),
                                                name)
                                        .keySet())
                        .as("%s", lines)
                        .hasSize(field.required("cardinality").intValue())
                        .containsExactlyElementsOf(
                                strings(
                                        get(
                                                        "detected_field/" + name + "/values",
                                                        selector + PARSERS,
                                                        "limit",
                                                        1000)
                                                .required("values")));
                String type = field.required("type").stringValue();
                if (!List.of("float", "duration", "bytes").contains(type)) continue;
                String value = type.equals("float") ? name : type + "(" + name + ")";
                assertThat(
                                metric(
                                        "avg_over_time(%s | unwrap %s | __error__=\"\" [10s]) by ()"
                                                .formatted(lines, value),
                                        ""))
                        .as("%s", lines)
                        .hasSize(1);
            }
        }
    }

    private static String parserOf(JsonNode field) {
        List<String> parsers = strings(field.required("parsers"));
        if (!parsers.contains("json")) return parsers.isEmpty() ? "" : " | logfmt";
        String path =
                strings(field.path("jsonPath")).stream()
                        .map(key -> "[\\\"" + key + "\\\"]")
                        .collect(Collectors.joining());
        return " | json "
                + (path.isEmpty()
                        ? ""
                        : field.required("label").stringValue() + "=\"" + path + "\"")
                + (parsers.contains("logfmt") ? " | logfmt" : "")
                + " | drop __error__, __error_details__";
    }

    @Test
    void theLogViewsFilterAndDrillIntoJson() throws IOException {
        String filtered =
                CHECKOUT
                        + " | detected_level=\"error\" or detected_level=\"warn\" | tenant=\"t0\""
                        + " |~ \"(?i)ORDER\" | json cart=\"[\\\"cart\\\"]\"| json | logfmt | drop"
                        + " __error__, __error_details__ | took>=20ms | line_format \"{{.cart}}\"";
        assertThat(lines(filtered)).containsExactly("{\"total price\":20.5,\"gift\":true}");
        assertThat(metric("sum(count_over_time(" + filtered + "[10s]))", "")).containsValue(1.0);
        JsonNode categories =
                get("query_range", CHECKOUT + PARSERS).requiredAt("/data/result/0/values/0/2");
        assertThat(categories.required("structuredMetadata").propertyNames())
                .containsExactly("detected_level", "tenant");
        assertThat(categories.required("parsed").propertyNames()).contains("took");
    }

    @Test
    void theFilterOfEachPatternFindsTheLinesOfEachLevel() throws IOException {
        long total = 0;
        var filters = new ArrayList<String>();
        for (JsonNode pattern : get("patterns", MAILER, "step", "5s").required("data")) {
            long count =
                    pattern.required("samples")
                            .valueStream()
                            .mapToLong(sample -> sample.get(1).longValue())
                            .sum();
            assertThat(
                            lines(
                                            MAILER
                                                    + " | detected_level="
                                                    + pattern.required("level")
                                                    + " |> "
                                                    + pattern.required("pattern"))
                                    .size())
                    .as("%s", pattern)
                    .isGreaterThanOrEqualTo((int) count);
            total += count;
            filters.add(" !> `" + pattern.required("pattern").stringValue() + "`");
        }
        assertThat(total).isEqualTo(2 * LINES);
        assertThat(lines(MAILER + String.join("", filters))).isEmpty();

        JsonNode orders = get("patterns", CHECKOUT, "step", "1m").required("data");
        assertThat(orders.findValuesAsString("level")).containsExactly("info", "error");
        assertThat(orders.at("/1/samples")).hasToString("[[" + START / SECOND + ",6]]");
        String filter = orders.at("/0/pattern").stringValue();
        assertThat(filter).isEqualTo("<_>:\"order <_> placed by id=<_> now\",<_>");
        String captures =
                "%s |> `%s` | pattern `%s` | keep field_2 | line_format \"\""
                        .formatted(
                                CHECKOUT, filter, filter.replace("order <_>", "order <field_2>"));
        assertThat(get("query_range", captures).findValuesAsString("field_2"))
                .hasSize(LINES)
                .contains("23");
    }

    @Test
    void anIntervalThinsOutTheEntries() throws IOException {
        assertThat(lines(CHECKOUT, "interval", "19.5", "direction", "forward"))
                .containsExactly(order(0), order(10), order(20));
        assertThat(lines(CHECKOUT, "interval", "40s")).containsExactly(order(23), order(3));
        assertThat(lines(CHECKOUT, "interval", "4s", "limit", 2))
                .containsExactly(order(23), order(21));
    }

    @Test
    void theLastStepCoversTheEndOfTheRange() throws IOException {
        JsonNode data =
                client.get(
                                "query_range",
                                "query",
                                "sum(count_over_time(" + CHECKOUT + "[20s]))",
                                "start",
                                START + 25 * SECOND,
                                "end",
                                START + 48 * SECOND,
                                "step",
                                20)
                        .required("data");
        long start = START / SECOND;
        assertThat(data.at("/result/0/values"))
                .hasToString(
                        "[[%d,\"10\"],[%d,\"10\"],[%d,\"4\"]]"
                                .formatted(start + 20, start + 40, start + 60));
        assertThat(data.requiredAt("/stats/summary/totalLinesProcessed").longValue())
                .isGreaterThanOrEqualTo(LINES);
        assertThat(data.requiredAt("/stats/summary/totalEntriesReturned").longValue()).isOne();
    }

    @Test
    void aFormattedQueryHasTheSameResult() throws IOException {
        String query =
                "{ service_name = `checkout` }|json # only slow orders\n|took>21ms!=`order 22`";
        String formatted =
                client.post("format_query", "query", query).required("data").stringValue();
        assertThat(formatted).startsWith("{service_name=`checkout`} | json #");
        assertThat(lines(formatted)).containsExactly(order(23));

        ApiResponse invalid = client.send("format_query", "query", "{a=");
        assertThat(invalid.status()).isEqualTo(400);
        assertThat(invalid.json().required("status").stringValue()).isEqualTo("invalid-query");
        assertThat(invalid.json().required("error").stringValue()).contains("position 4");
    }

    @Test
    void theServerIsReady() throws IOException {
        assertThat(client.api().get("/ready").orFail("ready").text()).isEqualTo("ready\n");
    }

    private ApiResponse send(String route, String query, Object... more) throws IOException {
        Stream<Object> common =
                Stream.of(
                        "query",
                        query,
                        "start",
                        Instant.EPOCH.plusNanos(START),
                        "end",
                        Instant.EPOCH.plusNanos(START + 60 * SECOND));
        return client.send(route, Stream.concat(common, Arrays.stream(more)).toArray());
    }

    private JsonNode get(String route, String query, Object... more) throws IOException {
        return send(route, query, more).orFail(route + " " + query).json();
    }

    private List<String> lines(String query, Object... more) throws IOException {
        return LokiClient.entries(get("query_range", query, more).at("/data/result")).stream()
                .map(Entry::line)
                .toList();
    }

    private Map<String, Double> metric(String query, String label) throws IOException {
        return totals(get("query_range", query, "step", "10000ms"), label);
    }

    private static Map<String, Double> totals(JsonNode response, String label) {
        var totals = new TreeMap<String, Double>();
        for (JsonNode series : response.at("/data/result")) {
            for (JsonNode point :
                    series.has("value") ? List.of(series.get("value")) : series.required("values"))
                totals.merge(
                        series.required("metric").path(label).asString(""),
                        Double.valueOf(point.get(1).stringValue()),
                        Double::sum);
        }
        return totals;
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::stringValue).toList();
    }

    @Test
    void onlyDrilldownGetsAPartialResultAtTheLimitOfSeries() throws IOException {
        long time = START + 3_600 * SECOND;
        List<List<String>> values =
                IntStream.rangeClosed(0, 2_000)
                        .mapToObj(n -> List.of(Long.toString(time - n), "n=" + n))
                        .toList();
        Object stream = Map.of("stream", Map.of("index", "drilldown-wide"), "values", values);
        assertThat(
                        client.api()
                                .post(
                                        LokiClient.PREFIX + "push",
                                        Map.of("streams", List.of(stream)))
                                .status())
                .isEqualTo(204);
        String drilldown = "Feature=fields,source=Grafana-LokiExplore-App";
        for (String route : List.of("query", "query_range")) {
            JsonNode partial = breakdown(route, time, "n >= 0", drilldown).orFail(route).json();
            assertThat(partial.at("/data/result")).hasSize(2_000);
            assertThat(strings(partial.required("warnings")))
                    .containsExactly(
                            "maximum number of series (2000) reached for a single query; returning"
                                    + " partial results");
            JsonNode complete = breakdown(route, time, "n > 0", drilldown).orFail(route).json();
            assertThat(complete.at("/data/result")).hasSize(2_000);
            assertThat(complete.has("warnings")).isFalse();
            assertThat(breakdown(route, time, "n >= 0", "Source=logvolhist").status())
                    .isEqualTo(400);
        }
    }

    private ApiResponse breakdown(String route, long time, String filter, String tags)
            throws IOException {
        String query =
                "sum by (n) (count_over_time({index=`drilldown-wide`} | logfmt | %s [10s]))"
                        .formatted(filter);
        String parameters =
                LokiClient.encode("query", query, "time", time, "start", time, "end", time);
        return client.api()
                .send(
                        "GET",
                        LokiClient.PREFIX + route + "?" + parameters,
                        Map.of("X-Query-Tags", tags),
                        new byte[0]);
    }
}
