package io.lynse.tests.loki;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Templates with functions, through the Loki API of every layout. */
@ExtendWith(SharedServers.class)
class TemplatesIT {
    private static final long START = GeneratedLogs.START;
    private static final long END = START + 60_000_000_000L;
    private static final String PARSED = "{index=`templates`} | logfmt ";

    @ParameterizedTest
    @EnumSource(Layout.class)
    void formatsLinesAndLabels(Layout layout, SharedLayouts layouts) throws IOException {
        var client = new LokiClient(layouts.server(layout).api());
        client.push(
                IntStream.range(0, 4)
                        .mapToObj(n ->
                                new Entry(
                                        START + 1 + n,
                                        "parts=" + n,
                                        Map.of("index", "templates", "pod", "p" + n)))
                        .toList());

        assertThat(lines(client, "| line_format `{{upper .pod}} {{div 6 .parts}}`"))
                .containsExactlyInAnyOrder("parts=0", "P1 6", "P2 3", "P3 2");
        assertThat(lines(client, "| line_format `{{unixEpochNanos now}}`").stream().distinct())
                .hasSize(1);

        String shares = PARSED + "| label_format share=`{{div 6 .parts}}` ";
        assertThat(
                        client.get(
                                        "query",
                                        "query",
                                        "sum(sum_over_time("
                                                + shares
                                                + "| __error__=`` | unwrap share [5m]))",
                                        "time",
                                        END)
                                .at("/data/result/0/value/1")
                                .stringValue())
                .isEqualTo("11");
        assertRefused(
                client.send(
                        "query", "query", "sum(count_over_time(" + shares + "[5m]))", "time", END),
                "TemplateFormatErr");
        assertRefused(
                client.send("query_range", "query", PARSED + "| line_format `{{shuffle .pod}}`"),
                "shuffle");
    }

    private static List<String> lines(LokiClient client, String stages) throws IOException {
        return LokiClient.entries(
                        client.get(
                                        "query_range",
                                        "query",
                                        PARSED + stages,
                                        "start",
                                        START,
                                        "end",
                                        END)
                                .at("/data/result"))
                .stream()
                .map(Entry::line)
                .toList();
    }

    private static void assertRefused(ApiResponse response, String cause) {
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.text()).contains(cause);
    }
}
