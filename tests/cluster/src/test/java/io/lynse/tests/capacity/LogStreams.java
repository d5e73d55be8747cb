package io.lynse.tests.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.streams.NumberedEvents;

import tools.jackson.databind.JsonNode;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * As many log streams as a shard group holds. The first event of each stream has the same host, so
 * one group has them all. Later events have other hosts, and reach every group.
 */
final class LogStreams implements Content.Growing {

    static final int LIMIT = 10_000;
    static final int HOSTS = 64;

    private static final String FIRST_HOST = "web-0";
    private static final int STREAMS_PER_REQUEST = 500;

    private final ClusterClient client;

    /** A stream has the events from 0 to below its count. */
    private final int[] counts = new int[LIMIT];

    LogStreams(ClusterClient client) {
        this.client = client;
    }

    static String name(int stream) {
        return "s" + stream;
    }

    int events(int stream) {
        return counts[stream];
    }

    @Override
    public void fill() {
        for (int first = 0; first < LIMIT; first += STREAMS_PER_REQUEST)
            add(IntStream.range(first, first + STREAMS_PER_REQUEST).toArray(), _ -> FIRST_HOST);
        // The first streams reach all groups.
        for (int host = 1; host < HOSTS; host++) {
            String name = "web-" + host;
            add(IntStream.range(0, STREAMS_PER_REQUEST).toArray(), _ -> name);
        }
        ApiResponse excess = bulk(document(LIMIT, 0, FIRST_HOST));
        assertThat(NumberedEvents.statuses(excess)).as("%s", excess).containsExactly(400);
        assertThat(excess.text().replace(",", "")).contains(Integer.toString(LIMIT));
    }

    /** Each write includes the first stream, which the live tails follow. */
    @Override
    public void write(Random random) {
        add(new int[] {0, random.nextInt(1, LIMIT)}, _ -> "web-" + random.nextInt(HOSTS));
    }

    private void add(int[] streams, IntFunction<String> host) {
        var body = new StringBuilder();
        for (int stream : streams)
            body.append(document(stream, counts[stream], host.apply(stream)));
        ApiResponse response = bulk(body.toString());
        assertThat(NumberedEvents.statuses(response.orFail("bulk")))
                .as("%s", response)
                .hasSize(streams.length)
                .allMatch(status -> status < 300);
        for (int stream : streams) counts[stream]++;
    }

    private static String document(int stream, int number, String host) {
        return """
        {"index":{"_index":"%s","_id":"%s"}}
        {"n":%s,"host":"%s"}
        """
                .formatted(name(stream), number, number, host);
    }

    private ApiResponse bulk(String body) {
        return client.respond("POST", "/_bulk", "application/x-ndjson", body.getBytes(UTF_8));
    }

    @Override
    public void verify() {
        var query = Map.of("q", "index=* | stats count, sum(n) by index", "limit", 2 * LIMIT);
        var found = new HashMap<String, List<Long>>();
        for (JsonNode row : client.send("POST", "/api/v1/query", query).at("/data/rows"))
            found.put(row.path(0).asString(), List.of(row.path(1).asLong(), row.path(2).asLong()));
        assertThat(found.size()).isEqualTo(LIMIT);
        for (int stream = 0; stream < LIMIT; stream++) {
            long count = counts[stream];
            assertThat(found.get(name(stream)))
                    .as("the count and the sum of %s", name(stream))
                    .containsExactly(count, count * (count - 1) / 2);
        }
    }

    @Override
    public String toString() {
        return LIMIT + " streams with " + Arrays.stream(counts).sum() + " events";
    }
}
