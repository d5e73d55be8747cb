package io.lynse.shippers;

import static io.lynse.http.TestServer.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.http.ingest.IngestFixture;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

/** Checks the options that the shipper protocols share with the native ingest routes. */
class SharedIngestOptionsIT {
    private static final String RAW = "/api/v1/ingest/raw";
    private static final String ITEMS = "/api/v1/ingest";
    private static final String CONTEXT = "X-Lynse-Line-Context";

    @AutoClose
    private static final IngestFixture LOGS = new IngestFixture(Map.of(), ShipperRoutes.class);

    @BeforeEach
    void reset() {
        LOGS.reset();
    }

    private static List<Object> stored(String field) {
        return LOGS.events.stream().map(event -> event.getOrDefault(field, "")).toList();
    }

    static List<Arguments> protocols() {
        return List.of(
                arguments(RAW, "%s"),
                arguments(ITEMS, "[{\"event\":\"%s\"}]"),
                arguments("/services/collector/raw", "%s"),
                arguments("/services/collector", "{\"event\":\"%s\"}"),
                arguments("/_bulk", "{\"index\":{}}\n{\"time\":\"%s\"}\n"),
                arguments(
                        "/v1/logs",
                        "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[{\"body\":{\"stringValue\":\"%s\"}}]}]}]}"));
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void everyProtocolChecksTheZoneAndCountsArrivalTimes(String path, String template) {
        String body = template.replace("%s", "no time");
        var refused =
                LOGS.post(path, body, "Content-Type", "application/json", "X-Timezone", "Mars");
        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(text(refused) + refused.headers().map()).contains("Mars");
        assertThat(LOGS.events).isEmpty();
        var response = LOGS.post(path, body, "Content-Type", "application/json");
        assertThat(response.headers().firstValue("X-Lynse-Without-Timestamp")).hasValue("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {RAW, "/services/collector/raw"})
    void continuationLinesTakeTheTimeAndHostAcrossRequests(String path) {
        var first = LOGS.post(path, "2026-03-04 09:15:02.120 ERROR host=web-01 failed\n\tat a.B");
        String context = first.headers().firstValue(CONTEXT).orElseThrow();
        LOGS.post(path, "Caused by: host=db expired at 2020-01-01 00:00:00", CONTEXT, context);
        assertThat(stored("_time")).hasSize(3).containsOnly("2026-03-04T09:15:02.120Z");
        assertThat(stored("host")).containsOnly("web-01");
    }
}
