package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Sends {@link NumberedEvents} that have one time, and one host or none. */
enum SpreadProtocol {
    LINES("/api/v1/ingest/raw"),
    ITEMS("/api/v1/ingest"),
    BULK("/_bulk"),
    HEC("/services/collector"),
    OTLP("/v1/logs"),
    LOKI("/loki/api/v1/push");

    private final String path;

    SpreadProtocol(String path) {
        this.path = path;
    }

    void store(
            NumberedEvents events,
            List<Long> numbers,
            Instant time,
            @Nullable String host,
            @Nullable String key)
            throws IOException {
        ApiResponse response = send(events, numbers, time, host, key);
        assertThat(response.status()).as(response.text()).isEqualTo(this == LOKI ? 204 : 200);
    }

    ApiResponse send(
            NumberedEvents events,
            List<Long> numbers,
            Instant time,
            @Nullable String host,
            @Nullable String key)
            throws IOException {
        var headers =
                new HashMap<>(
                        Map.of("X-Index", events.stream(), "Content-Type", "application/json"));
        if (host != null) headers.put("X-Host", host);
        if (key != null) headers.put("Idempotency-Key", key);
        return events.api()
                .send("POST", path, headers, body(numbers, time).getBytes(StandardCharsets.UTF_8));
    }

    private String body(List<Long> numbers, Instant time) {
        String nanos = time.getEpochSecond() + "000000000";
        return switch (this) {
            case LINES -> join(numbers, n -> time + " n=" + n, "\n");
            case ITEMS, HEC ->
                    join(
                            numbers,
                            n -> json(Map.of("event", "n=" + n, "time", time.getEpochSecond())),
                            "\n");
            case BULK ->
                    join(
                            numbers,
                            n ->
                                    "{\"index\":{}}\n"
                                            + json(
                                                    Map.of(
                                                            "n",
                                                            "" + n,
                                                            "@timestamp",
                                                            time.toString())),
                            "\n");
            case OTLP ->
                    "{\"resourceLogs\":[{\"scopeLogs\":[{\"logRecords\":[%s]}]}]}"
                            .formatted(
                                    join(
                                            numbers,
                                            n ->
                                                    json(
                                                            Map.of(
                                                                    "timeUnixNano",
                                                                    nanos,
                                                                    "body",
                                                                    Map.of(
                                                                            "stringValue",
                                                                            "n=" + n))),
                                            ","));
            case LOKI ->
                    "{\"streams\":[{\"stream\":{\"job\":\"spread\"},\"values\":[%s]}]}"
                            .formatted(join(numbers, n -> json(List.of(nanos, "n=" + n)), ","));
        };
    }

    private static String json(Object value) {
        return Api.JSON.writeValueAsString(value);
    }

    private static String join(List<Long> numbers, LongFunction<String> event, String separator) {
        return numbers.stream().map(event::apply).collect(Collectors.joining(separator));
    }
}
