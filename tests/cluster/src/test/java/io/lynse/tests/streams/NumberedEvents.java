package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Writes and reads the events of one stream. Each event has its number in the field {@code n}. */
public record NumberedEvents(Api api, String stream) {
    private static final int HOSTS = 16;

    public static List<Long> numbers(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    /** Sends the events from {@code from} to before {@code to}, spread over several hosts. */
    public ApiResponse send(long from, long to, @Nullable String key) throws IOException {
        return sendLines(
                LongStream.range(from, to)
                        .mapToObj(n -> "n=%d host=web-%d".formatted(n, n % HOSTS))
                        .toList(),
                key);
    }

    public ApiResponse sendLines(List<String> lines, @Nullable String key) throws IOException {
        var headers = new HashMap<>(Map.of("X-Index", stream));
        if (key != null) headers.put("Idempotency-Key", key);
        return api.send(
                "POST",
                "/api/v1/ingest/raw",
                headers,
                String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Sends one bulk action for each number.
     *
     * @param withIds whether the number is also the {@code _id}
     */
    public ApiResponse bulk(
            String action, List<Long> numbers, boolean withIds, Map<String, String> headers)
            throws IOException {
        var body = new StringBuilder();
        for (long n : numbers) {
            body.append(
                    "{\"%s\":{%s}}\n".formatted(action, withIds ? "\"_id\":\"" + n + "\"" : ""));
            body.append("{\"n\":\"%d\",\"host\":\"web-%d\"}\n".formatted(n, n % HOSTS));
        }
        return api.send(
                "POST",
                "/" + stream + "/_bulk",
                headers,
                body.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Like {@link #send}, in Loki's protocol. The number also determines the timestamp. */
    public ApiResponse push(long from, long to) throws IOException {
        var streams = new ArrayList<Object>();
        for (long n = from; n < to; n++) {
            List<String> entry = List.of(Long.toString(1_700_000_000_000_000_000L + n), "n=" + n);
            streams.add(
                    Map.of(
                            "stream", Map.of("index", stream, "host", "web-" + n % HOSTS),
                            "values", List.of(entry)));
        }
        return api.post("/loki/api/v1/push", Map.of("streams", streams));
    }

    /** Returns the status of each item of a bulk response. */
    public static List<Integer> statuses(ApiResponse bulk) {
        return bulk.json()
                .path("items")
                .valueStream()
                .map(item -> item.findPath("status").asInt())
                .toList();
    }

    public ApiResponse query(String commands) throws IOException {
        return api.post(
                "/api/v1/query", Map.of("q", "from " + stream + " | " + commands, "limit", 50_000));
    }

    public long count() throws IOException {
        return query("stats count").orFail("count").json().at("/data/rows/0/0").asLong();
    }

    /** Returns the numbers of all stored events in ascending order, including duplicates. */
    public List<Long> stored() throws IOException {
        List<JsonNode> lines =
                api.post("/api/v1/query/stream", Map.of("q", "from " + stream + " | fields n"))
                        .orFail("query")
                        .text()
                        .lines()
                        .map(Api.JSON::readTree)
                        .toList();
        assertThat(lines.getLast().has("__meta")).as("the last line: %s", lines.getLast()).isTrue();
        return lines.subList(0, lines.size() - 1).stream()
                .map(NumberedEvents::number)
                .sorted()
                .toList();
    }

    static long number(JsonNode event) {
        return Long.parseLong(event.path("n").asString());
    }
}
