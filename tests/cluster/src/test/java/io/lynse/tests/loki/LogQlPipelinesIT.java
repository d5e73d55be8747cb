package io.lynse.tests.loki;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Runs the queries of typical dashboards over a stream that has JSON, broken JSON and text. */
@ExtendWith(SharedServers.class)
class LogQlPipelinesIT {
    private static final long START = GeneratedLogs.START;
    private static final long END = START + 30_000_000_000L;
    private static final List<String> LINES =
            List.of(
                    "{\"code\":200,\"ms\":\"1_000\"}",
                    "{\"code\":503,\"ms\":\"+Inf\"}",
                    "{\"code\":\"-\",\"ms\":\"NaN\"}",
                    "{\"code\":503,\"note\":\"trunca",
                    "restarting code=503");

    @ParameterizedTest
    @EnumSource(Layout.class)
    void givesTheAnswersOfLoki(Layout layout, SharedLayouts layouts) throws IOException {
        var client = new LokiClient(layouts.server(layout).api());
        var entries = new ArrayList<Entry>();
        for (String line : LINES)
            entries.add(
                    new Entry(
                            START + entries.size(),
                            line,
                            Map.of("index", "logql-pipelines", "pod", "p" + entries.size())));
        client.push(entries);

        assertThat(lines(client, "| json | code=~``")).containsExactlyElementsOf(LINES);
        assertThat(lines(client, "| json | code=`200`, ms=`x` or code=`503`")).isEmpty();
        assertThat(lines(client, "| json | ms=`x` or code=`503`, ms > 5"))
                .containsExactly(LINES.get(1));
        assertThat(value(client, "sum(count_over_time(%s | json [1m]))")).isEqualTo("5");
        assertThat(value(client, "sum(count_over_time(%s | json | code=`503` [1m]))"))
                .isEqualTo("2");
        assertThat(value(client, "sum(count_over_time(%s | json | __error__!=`` [1m]))"))
                .isEqualTo("2");
        assertThat(value(client, "sum(count_over_time(%s | json | __error__=`` | code>=500 [1m]))"))
                .isEqualTo("1");
        assertThat(value(client, "min(min_over_time(%s | json | unwrap ms [1m]))"))
                .isEqualTo("1000");
        assertThat(value(client, "max(max_over_time(%s | json | unwrap ms [1m]))"))
                .isEqualTo("+Inf");
    }

    private static List<String> lines(LokiClient client, String pipeline) throws IOException {
        String query = "{index=`logql-pipelines`} " + pipeline;
        return LokiClient.entries(
                        client.get("query_range", "query", query, "start", START, "end", END)
                                .at("/data/result"))
                .stream()
                .sorted(Comparator.comparingLong(Entry::timeNanos))
                .map(Entry::line)
                .toList();
    }

    private static String value(LokiClient client, String template) throws IOException {
        String query = template.replace("%s", "{index=`logql-pipelines`}");
        return client.get("query", "query", query, "time", END)
                .requiredAt("/data/result/0/value/1")
                .stringValue();
    }
}
