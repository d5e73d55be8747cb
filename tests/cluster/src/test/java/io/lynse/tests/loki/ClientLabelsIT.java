package io.lynse.tests.loki;

import static io.lynse.tests.loki.GeneratedLogs.END;
import static io.lynse.tests.loki.GeneratedLogs.SECOND;
import static io.lynse.tests.loki.GeneratedLogs.START;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The labels that LogQL shows for the events of each protocol. */
@ExtendWith(SharedServers.class)
class ClientLabelsIT {
    private static final String TIME = Long.toString(START + SECOND);

    /** The events of one stream. In a query, {@code @} stands for the stream's matcher. */
    private record Logs(Api api, String index) {
        /** Sends JSON that is written with single quotes. */
        void send(String path, String json, Map<String, String> headers) throws IOException {
            var all = new HashMap<>(headers);
            all.putAll(Map.of("Content-Type", "application/json", "X-Index", index));
            byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
            assertThat(api.send("POST", path, all, body).status()).isBetween(200, 204);
        }

        void push(String labels, String line, String metadata) throws IOException {
            push(labels, line, metadata, Map.of());
        }

        void push(String labels, String line, String metadata, Map<String, String> headers)
                throws IOException {
            send(
                    LokiClient.PREFIX + "push",
                    "{'streams':[{'stream':{%s},'values':[['%s','%s',{%s}]]}]}"
                            .formatted(labels, TIME, line, metadata),
                    headers);
        }

        JsonNode get(String route, String query) throws IOException {
            String text = query.replace("@", "index=`" + index + "`");
            return new LokiClient(api)
                    .get(route, "query", text, "start", START, "end", END, "time", END)
                    .required("data");
        }

        List<String> lines(String query) throws IOException {
            return LokiClient.entries(get("query_range", query).required("result")).stream()
                    .map(Entry::line)
                    .toList();
        }

        /** Returns each series as its labels and its value. */
        List<String> series(String query) throws IOException {
            return get("query", query)
                    .required("result")
                    .valueStream()
                    .map(each ->
                            LokiClient.labels(each.required("metric"))
                                    + each.at("/value/1").asString())
                    .toList();
        }

        List<String> strings(String route) throws IOException {
            return get(route, "{@}").valueStream().map(JsonNode::asString).toList();
        }
    }

    private static Logs logs(SharedLayouts layouts, String index) {
        return new Logs(layouts.standalone().api(), index);
    }

    @ParameterizedTest
    @EnumSource
    void queriesOfMixedEventsEqualTheNaiveEvaluation(Layout layout, SharedLayouts layouts)
            throws IOException {
        var client = new LokiClient(layouts.server(layout).api());
        var random = new Random(Long.getLong("lynse.seed", 1) + layout.name().length());
        GeneratedLogs logs = GeneratedLogs.sendMixed(client, "labels-mixed", 200, random);

        new ModelComparison(client, logs, random)
                .compareQueries(Integer.getInteger("lynse.rounds", 20));
    }

    @Test
    void everyEventHasAService(SharedLayouts layouts) throws IOException {
        Logs logs = logs(layouts, "labels-services");
        logs.push("'job':'batch','container':'web'", "service=line", "'service_name':'sent'");
        logs.push("'service_name':'own','app':'x'", "a", "");
        logs.push("'team':'a'", "app=line", "'app':'metadata'");
        logs.send(
                "/api/v1/ingest",
                """
                [{'event':'app=field','source':'file','time':T},{'event':'b','source':'file','time':T},
                 {'event':'name=Ada','time':T}]
                """
                        .replace("T", TIME),
                Map.of());

        assertThat(logs.strings("label/service_name/values"))
                .containsExactly("field", "file", logs.index, "own", "unknown_service", "web");
        assertThat(logs.lines("{@, service_name=`web`} | service_name_extracted=`sent`"))
                .containsExactly("service=line");
    }

    @Test
    void aPushedEventHasNoLabelFromItsLineOrItsRequest(SharedLayouts layouts) throws IOException {
        Logs logs = logs(layouts, "labels-pushed");
        logs.push("'app':'a','pod':'p1'", "status=500 source=file", "");
        logs.push("'app':'a','pod':'p2'", "a resource", "'trace':'t'", Map.of("X-Source", "file"));

        assertThat(logs.strings("labels")).containsExactly("app", "index", "pod", "service_name");
        for (String name : List.of("status", "host", "source", "sourcetype", "trace")) {
            assertThat(logs.strings("label/" + name + "/values")).as(name).isEmpty();
            assertThat(logs.lines("{@, " + name + "=~`.+`}")).as(name).isEmpty();
        }
        assertThat(logs.lines("{@} | status!=`500`")).hasSize(2);
        assertThat(logs.lines("{@} | logfmt | status!=`500`")).containsExactly("a resource");
        assertThat(logs.series("sum(count_over_time({@} | json | status=`500` [1m]))")).isEmpty();
        assertThat(logs.series("sum without (pod, trace, index) (count_over_time({@}[1m]))"))
                .containsExactly("{app=a, detected_level=unknown, service_name=a}2");
        assertThat(logs.series("sum by (host, status) (count_over_time({@}[1m]))"))
                .containsExactly("{}2");
        assertThat(logs.lines("{@, source=`file`}")).containsExactly("a resource");
        assertThat(logs.lines("{@, sourcetype=`raw`}")).hasSize(2);
    }

    @Test
    void sentLevelsAreUnchangedAndParsersReplaceTheRest(SharedLayouts layouts) throws IOException {
        Logs logs = logs(layouts, "labels-levels");
        logs.push("'detected_level':'notice'", "index=7 detected_level=x", "");
        logs.push("'app':'a'", "trace=line", "'detected_level':'WARNING','trace':'sent'");
        logs.push("'severity':'ERR'", "level=info", "");

        assertThat(logs.series("sum by (detected_level) (count_over_time({@}[1m]))"))
                .containsExactly(
                        "{detected_level=WARNING}1",
                        "{detected_level=error}1",
                        "{detected_level=notice}1");
        assertThat(logs.lines("{@} | logfmt | index=`7` | detected_level_extracted=`x`"))
                .hasSize(1);
        assertThat(logs.lines("{@} | logfmt | trace=`line`")).hasSize(1);
        assertThat(logs.lines("{@} | regexp `(?P<trace>none)` | trace=`sent`")).hasSize(1);
    }

    @Test
    void everyShownMetadataWorksInALabelFilter(SharedLayouts layouts) throws IOException {
        Logs logs = logs(layouts, "labels-metadata");
        String otlp =
                """
                {'resourceLogs':[{'resource':{'attributes':[
                  {'key':'service.name','value':{'stringValue':'cart'}},
                  {'key':'team','value':{'stringValue':'t'}}]},
                 'scopeLogs':[{'logRecords':[{'timeUnixNano':'%s','severityText':'Warn',
                  'body':{'stringValue':'%s'},
                  'attributes':[{'key':'user.id','value':{'intValue':'3'}}]}]}]}]}
                """;
        logs.send("/otlp/v1/logs", otlp.formatted(TIME, "labeled n=1"), Map.of());
        logs.send("/v1/logs", otlp.formatted(TIME, "plain n=2"), Map.of());
        logs.push("'app':'cart'", "pushed n=3", "'user.id':'3','host':'h'");

        assertThat(logs.lines("{@, service_name=`cart`} | user_id=`3`")).hasSize(3);
        assertThat(logs.lines("{@, user_id=`3`}")).containsExactly("plain n=2");
        assertThat(logs.lines("{@} | team=`t` | severity_text=`Warn`"))
                .containsExactly("labeled n=1");
        for (JsonNode stream : logs.get("query_range", "{@}").required("result")) {
            JsonNode entry = stream.at("/values/0");
            Map<String, String> metadata = LokiClient.labels(entry.at("/2/structuredMetadata"));
            assertThat(metadata).containsEntry("user_id", "3");
            for (var each : metadata.entrySet())
                assertThat(logs.lines("{@} | " + each.getKey() + "=`" + each.getValue() + "`"))
                        .as("%s", each)
                        .contains(entry.get(1).asString());
        }
    }
}
