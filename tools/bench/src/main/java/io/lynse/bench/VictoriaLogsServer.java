package io.lynse.bench;

import io.lynse.bench.GeneratedEvents.TraceSample;
import io.lynse.bench.LogQueryTrial.CheckedQuery;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A client for a running VictoriaLogs, and the LogsQL equivalents of the benchmark's queries. Each
 * load goes to the tenant with its number. The result of a query is the array of its JSON lines.
 */
final class VictoriaLogsServer implements LogServer {

    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final String TIME_FIELD = "timestamp";
    private static final String MESSAGE_FIELD = "message";

    /** A bare word of LogsQL searches only the message, so a search anywhere lists these fields. */
    private static final List<String> TEXT_FIELDS =
            List.of("_msg", "level", "host", "service", "method", "path", "trace_id");

    private final URI url;
    private final String streamFields;

    /**
     * @param streamFields the fields that identify a log stream, separated by commas
     */
    VictoriaLogsServer(URI url, String streamFields) {
        this.url = url;
        this.streamFields = streamFields;
    }

    /** Returns all trials. Every event must have been generated. */
    static List<LogQueryTrial> trials(GeneratedEvents events) {
        return LogQueryTrial.of(
                events,
                trace -> new CheckedQuery("trace_id:=" + trace.traceId(), isEvent(trace)),
                trace ->
                        new CheckedQuery(
                                TEXT_FIELDS.stream()
                                        .map(field -> field + ":" + trace.traceId())
                                        .collect(Collectors.joining(" or ")),
                                isEvent(trace)),
                new CheckedQuery(
                        "* | top " + LogQueryTrial.TOP_HOSTS + " by (host) hits as n",
                        lines ->
                                LogQueryTrial.hasTopCounts(
                                        rows(lines, "host"), events.countByHost())),
                new CheckedQuery(
                        GeneratedEvents.KEYWORD + " | stats count() n",
                        lines -> count(lines) == events.keywordCount()),
                _ ->
                        new CheckedQuery(
                                "level:=error | stats by (_time:"
                                        + GeneratedEvents.BUCKET_MINUTES
                                        + "m) count() n",
                                lines ->
                                        LogQueryTrial.hasCounts(
                                                rows(lines, "_time"), events.errorsByBucket())),
                new CheckedQuery(
                        "* | stats by (status) count() n",
                        lines ->
                                LogQueryTrial.hasCounts(
                                        rows(lines, "status"), events.countByStatus())),
                _ ->
                        new CheckedQuery(
                                "* | stats by (_time:"
                                        + GeneratedEvents.BUCKET_MINUTES
                                        + "m) count() n",
                                lines ->
                                        LogQueryTrial.hasCounts(
                                                rows(lines, "_time"), events.countByBucket())),
                new CheckedQuery(
                        "* | stats by (path) quantile(0.95, duration_ms) n",
                        lines ->
                                LogQueryTrial.hasPercentiles(
                                        rows(lines, "path"),
                                        events.durationHistogramByPath(),
                                        LogQueryTrial::isNearestRankP95)));
    }

    /** VictoriaLogs stores no raw line, so the check compares each field of the generated line. */
    private static Predicate<JsonNode> isEvent(TraceSample trace) {
        JsonNode expected = JsonMapper.shared().readTree(trace.line());
        return lines ->
                lines.size() == 1
                        && expected.properties().stream()
                                .allMatch(field -> hasField(lines.get(0), field));
    }

    private static boolean hasField(JsonNode event, Map.Entry<String, JsonNode> field) {
        String value = field.getValue().asString();
        return switch (field.getKey()) {
            case TIME_FIELD ->
                    event.has("_time")
                            && Instant.parse(event.path("_time").asString())
                                    .equals(Instant.parse(value));
            case MESSAGE_FIELD -> event.path("_msg").asString("").equals(value);
            default -> event.path(field.getKey()).asString("").equals(value);
        };
    }

    private static long count(JsonNode lines) {
        return lines.size() == 1 ? lines.get(0).path("n").asLong(-1) : -1;
    }

    private static JsonNode rows(JsonNode lines, String key) {
        ArrayNode rows = JsonMapper.shared().createArrayNode();
        for (JsonNode line : lines)
            rows.addArray().add(line.path(key).asString("")).add(line.path("n").asLong(-1));
        return rows;
    }

    @Override
    public void ingest(int load, int batch, byte[] lines) throws IOException {
        post(
                "/insert/jsonline?_time_field=%s&_msg_field=%s&_stream_fields=%s"
                        .formatted(TIME_FIELD, MESSAGE_FIELD, encode(streamFields)),
                load,
                "application/stream+json",
                lines);
    }

    @Override
    public long countEvents(int load) throws IOException {
        // Without this call, the last events would become searchable up to a second later.
        post("/internal/force_flush", load, "text/plain", new byte[0]);
        return count(query("* | stats count() n", load));
    }

    @Override
    public JsonNode query(String text) throws IOException {
        return query(text, 0);
    }

    private JsonNode query(String text, int load) throws IOException {
        String response =
                post(
                        "/select/logsql/query",
                        load,
                        "application/x-www-form-urlencoded",
                        ("query=" + encode(text)).getBytes(StandardCharsets.US_ASCII));
        return JsonMapper.shared()
                .readTree(response.lines().collect(Collectors.joining(",", "[", "]")));
    }

    /** Returns the compressed size of the stored events and the index, as the server reports it. */
    long dataBytes() throws IOException {
        return read(open("/metrics"))
                .lines()
                .filter(line -> line.startsWith("vl_data_size_bytes{"))
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private HttpURLConnection open(String path) throws IOException {
        var call =
                (HttpURLConnection)
                        URI.create(url.toString().replaceFirst("/$", "") + path)
                                .toURL()
                                .openConnection(Proxy.NO_PROXY);
        call.setConnectTimeout((int) TIMEOUT.toMillis());
        call.setReadTimeout((int) TIMEOUT.toMillis());
        return call;
    }

    private String post(String path, int tenant, String type, byte[] body) throws IOException {
        HttpURLConnection call = open(path);
        call.setRequestProperty("AccountID", String.valueOf(tenant));
        call.setRequestProperty("Content-Type", type);
        call.setDoOutput(true);
        try (OutputStream out = call.getOutputStream()) {
            out.write(body);
        }
        return read(call);
    }

    private static String read(HttpURLConnection call) throws IOException {
        int status = call.getResponseCode();
        try (InputStream in = status < 400 ? call.getInputStream() : call.getErrorStream()) {
            String body = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (status == 200) return body;
            throw new BenchFailedException(
                    "VictoriaLogs returned HTTP %d for %s: %.1000s"
                            .formatted(status, call.getURL().getPath(), body));
        }
    }
}
