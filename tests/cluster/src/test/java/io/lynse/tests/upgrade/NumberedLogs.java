package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A log stream with the events 0, 1, 2 and so on. An event's content is a function of its number,
 * so every result can be verified. One thread may ingest while others query.
 */
final class NumberedLogs {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final int ERROR_EVERY = 3;
    private static final int PAGE = 7;

    /** The ingest route, whose name is the default name of the stream. */
    enum Protocol {
        RAW,
        BULK,
        LOKI
    }

    private final RoundRobin client;
    private final Protocol protocol;
    private final String stream;
    private final int hosts;
    private final Instant start;
    private final long stepMillis;
    private volatile int acknowledged;

    NumberedLogs(RoundRobin client, Protocol protocol) {
        this(client, protocol, 5);
    }

    /** Assigns the events to the hosts in turn. */
    NumberedLogs(RoundRobin client, Protocol protocol, int hosts) {
        this(client, protocol, protocol.name(), hosts, START, 1);
    }

    private NumberedLogs(
            RoundRobin client,
            Protocol protocol,
            String stream,
            int hosts,
            Instant start,
            long stepMillis) {
        this.client = client;
        this.protocol = protocol;
        this.stream = stream;
        this.hosts = hosts;
        this.start = start;
        this.stepMillis = stepMillis;
    }

    /** Returns a stream of one host, whose large requests a cluster spreads over its groups. */
    static NumberedLogs ofBusyHost(RoundRobin client) {
        return new NumberedLogs(client, Protocol.RAW, "BUSY", 1, START, 1);
    }

    /**
     * Returns a stream of Loki entries that a cluster spreads by time. The entries are later than
     * the start of the spreading, and about 86 of them share a time slice.
     */
    static NumberedLogs inTimeSlices(RoundRobin client) {
        Instant start = Instant.now().plus(Duration.ofHours(1)).truncatedTo(ChronoUnit.SECONDS);
        return new NumberedLogs(client, Protocol.LOKI, "SLICED", 1, start, 50);
    }

    /**
     * Returns a stream of Loki entries that are ten minutes apart. If the upgrade has just been
     * finalized, the first twelve or so precede the start of the long time slices.
     */
    static NumberedLogs aroundStartOfLongSlices(RoundRobin client) {
        Instant start = Instant.now().plus(Duration.ofHours(22)).truncatedTo(ChronoUnit.SECONDS);
        return new NumberedLogs(
                client, Protocol.LOKI, "LONG_SLICED", 1, start, Duration.ofMinutes(10).toMillis());
    }

    /** Ingests new events. Every event must be accepted. */
    void ingest(int count) throws IOException {
        int first = acknowledged;
        switch (protocol) {
            case RAW -> sendRaw(first, first + count);
            case BULK -> assertThat(sendBulk(first, first + count)).containsOnly(201);
            case LOKI -> push(first, first + count);
        }
        acknowledged = first + count;
    }

    /**
     * Sends lines with an {@code Idempotency-Key} that depends only on the stream and the range.
     */
    void sendRaw(int from, int to) throws IOException {
        String lines =
                IntStream.range(from, to).mapToObj(this::line).collect(Collectors.joining("\n"));
        var headers = Map.of("X-Index", stream, "Idempotency-Key", stream + "-" + from + "-" + to);
        JsonNode response = send("/api/v1/ingest/raw", headers, lines);
        assertThat(response.at("/data/accepted").asInt()).isEqualTo(to - from);
    }

    /** Sends documents whose {@code _id} is their number, and returns the status of each. */
    List<Integer> sendBulk(int from, int to) throws IOException {
        String items =
                IntStream.range(from, to)
                        .mapToObj(n -> "{\"index\":{\"_id\":\"" + n + "\"}}\n" + line(n) + "\n")
                        .collect(Collectors.joining());
        var headers = Map.of("Content-Type", "application/x-ndjson");
        JsonNode results = send("/" + stream + "/_bulk", headers, items).path("items");
        assertThat(results).hasSize(to - from);
        return results.valueStream().map(item -> item.at("/index/status").asInt()).toList();
    }

    /** Pushes entries through Loki's API, with one label set for each host. */
    void push(int from, int to) throws IOException {
        var streams = new ArrayList<Map<String, Object>>();
        for (int first = from; first < Math.min(to, from + hosts); first++) {
            List<List<String>> values =
                    IntStream.iterate(first, n -> n < to, n -> n + hosts)
                            .mapToObj(n -> List.of(nanos(n), line(n)))
                            .toList();
            var labels = Map.of("job", "shop", "host", "web-" + first % hosts);
            streams.add(Map.of("stream", labels, "values", values));
        }
        var headers = Map.of("Content-Type", "application/json", "X-Index", stream);
        byte[] body = Api.JSON.writeValueAsBytes(Map.of("streams", streams));
        client.send("POST", "/loki/api/v1/push", headers, body, 204);
    }

    /** Verifies a metric query and a line filter in LogQL over the acknowledged pushes. */
    void queryLogQl() throws IOException {
        int end = acknowledged;
        String total = "sum(count_over_time({job=\"shop\"}[1h]))";
        assertThat(logQl("query", total, "time=" + nanos(end - 1)).at("/0/value/1").asString())
                .as(total)
                .isEqualTo(Integer.toString(end));

        int n = ThreadLocalRandom.current().nextInt(end);
        String oneLine = "{job=\"shop\", host=\"web-%d\"} |= `\"n\":%d,`".formatted(n % hosts, n);
        JsonNode streams =
                logQl("query_range", oneLine, "start=" + nanos(0) + "&end=" + nanos(end));
        assertThat(streams.valueStream().flatMap(each -> each.path("values").valueStream()))
                .as(oneLine)
                .map(entry -> List.of(entry.path(0).asString(), entry.path(1).asString()))
                .containsExactly(List.of(nanos(n), line(n)));
    }

    /** Verifies a filter, an aggregation and a page over the acknowledged events. */
    void query() throws IOException {
        int end = acknowledged;
        assertThat(numbers("level=error \"paid\" n>=%d n<%d".formatted(end - 30, end), 100, 0))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(end - 30, end)
                                .filter(n -> n % ERROR_EVERY == 0)
                                .boxed()
                                .toList());

        String totals = "n<%d | stats count, sum(n), max(n) by host | sort host".formatted(end);
        JsonNode rows = query(totals, 100, 0).path("rows");
        assertThat(rows).hasSize(hosts);
        for (int host = 0; host < hosts; host++) {
            var expected =
                    IntStream.iterate(host, n -> n < end, n -> n + hosts).summaryStatistics();
            assertThat(rows.get(host).valueStream().skip(1).map(JsonNode::asLong))
                    .as("%s: %s", totals, rows)
                    .containsExactly(
                            expected.getCount(), expected.getSum(), (long) expected.getMax());
        }

        int offset = end % 50;
        assertThat(numbers("n<" + end, PAGE, end - PAGE - offset))
                .isEqualTo(IntStream.range(end - PAGE - offset, end - offset).boxed().toList());
        assertThat(numbers("n<" + end + " | sort -_time", PAGE, offset))
                .isEqualTo(IntStream.range(0, PAGE).mapToObj(i -> end - 1 - offset - i).toList());
    }

    /** Verifies that every acknowledged event is stored once. No ingest may be running. */
    void verifyAll() throws IOException {
        assertThat(storedCount()).as("events of " + stream).isEqualTo(acknowledged);
        verifyFirst(acknowledged);
    }

    /** Verifies that each of the first events is stored once, with its line and its time. */
    void verifyFirst(int count) throws IOException {
        JsonNode events = query("n<" + count + " | sort n", 50_000, 0).path("events");
        assertThat(events.size()).as("events of " + stream).isEqualTo(count);
        for (int n = 0; n < count; n++) {
            assertThat(events.get(n).path("_raw").asString()).isEqualTo(line(n));
            assertThat(Instant.parse(events.get(n).path("_time").asString())).isEqualTo(time(n));
        }
    }

    int count() {
        return acknowledged;
    }

    private int storedCount() throws IOException {
        return query("| stats count", 1, 0).at("/rows/0/0").asInt();
    }

    private List<Integer> numbers(String search, int limit, int offset) throws IOException {
        return query(search, limit, offset)
                .path("events")
                .valueStream()
                .map(event -> event.path("n").asInt(-1))
                .toList();
    }

    private JsonNode query(String search, int limit, int offset) throws IOException {
        var body = Map.of("q", "index=" + stream + " " + search, "limit", limit, "offset", offset);
        return send("/api/v1/query", Map.of(), Api.JSON.writeValueAsString(body)).path("data");
    }

    private JsonNode logQl(String route, String query, String range) throws IOException {
        String path =
                "/loki/api/v1/%s?%s&query=%s"
                        .formatted(route, range, URLEncoder.encode(query, StandardCharsets.UTF_8));
        return client.send("GET", path, Map.of(), new byte[0], 200).json().at("/data/result");
    }

    private JsonNode send(String path, Map<String, String> headers, String body)
            throws IOException {
        return client.send(path, headers, body.getBytes(StandardCharsets.UTF_8)).json();
    }

    private Instant time(int n) {
        return start.plusMillis(n * stepMillis);
    }

    private String nanos(int n) {
        return Long.toString(time(n).toEpochMilli() * 1_000_000);
    }

    private String line(int n) {
        return "{\"@timestamp\":\"%s\",\"host\":\"web-%d\",\"level\":\"%s\",\"n\":%d,\"msg\":\"order paid\"}"
                .formatted(time(n), n % hosts, n % ERROR_EVERY == 0 ? "error" : "info", n);
    }
}
