package io.lynse.cli.demo;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.Retry;
import io.lynse.cli.ingest.BatchSender;
import io.lynse.cli.query.ResultRows;
import io.lynse.cli.query.TablePrinter;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** Loads an hour of generated logs of pods that contain an outage, and finds it with queries. */
final class LogDemo {

    static final int EVENTS = 3_600;

    static final List<String> QUERIES =
            List.of(
                    "* | stats count, p95(duration_ms) as p95_ms by path | sort -p95_ms",
                    "status>=500 | timechart span=15m count",
                    "timeout | top 3 pod",
                    "level=error | tail 2 | table _time, pod, path, message");

    private static final String SOURCE = "demo";
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> PATHS = List.of("/products", "/search", "/cart", "/checkout");

    /** Each host runs one pod of each application. */
    private static final List<String> POD_SUFFIXES =
            List.of("b2kqx", "h4tnp", "x2vrc", "j8dfs", "q5mwe", "r3ybn");

    private LogDemo() {}

    static void run(LogsClient client, Progress progress, PrintStream out) {
        progress.start(String.format(Locale.ROOT, "Loading %,d generated log events", EVENTS));
        load(client, progress::update);
        progress.done(String.format(Locale.ROOT, "Loaded %,d generated log events", EVENTS));
        for (String query : QUERIES) {
            ResultRows result = ResultRows.of(client.query(Map.of("q", query)).path("data"));
            var table = new StringWriter();
            try (var printer = new TablePrinter(new PrintWriter(table), result.columns())) {
                result.rows().forEach(row -> printer.print(rounded(row)));
            }
            out.printf("%n  %s%n%s", query, table.toString().indent(6));
        }
    }

    /** Returns a copy of a row whose fractions have at most two decimals. */
    static JsonNode rounded(JsonNode row) {
        ObjectNode copy = JsonNodeFactory.instance.objectNode();
        row.forEachEntry((column, value) -> {
            if (value.isDouble()) copy.put(column, Math.rint(value.doubleValue() * 100) / 100);
            else copy.set(column, value);
        });
        return copy;
    }

    /** Stores the events of the hour before now. */
    static void load(LogsClient client, Consumer<String> warnings) {
        byte[] body = generate(Instant.now()).toString().getBytes(StandardCharsets.UTF_8);
        var sender = new BatchSender(client, Map.of("X-Source", SOURCE), RETRY_TIMEOUT, warnings);
        long accepted = sender.push(body, EVENTS).accepted();
        if (accepted != EVENTS) {
            throw new CommandFailedException(
                    "the cluster stored " + accepted + " of " + EVENTS + " log events");
        }
    }

    /** Counts the stored sample events of any age. Fails if a shard group stays unavailable. */
    static long countStored(LogsClient client, Consumer<String> warnings) {
        return Retry.get(
                        RETRY_TIMEOUT,
                        failure ->
                                failure instanceof LogRequestException request
                                        && request.isTemporary(),
                        warnings,
                        () -> client.query(Map.of("q", "_source=" + SOURCE + " | stats count")))
                .at("/data/rows/0/0")
                .asLong(0);
    }

    /** Returns a Loki push request with one JSON line for each second before {@code end}. */
    static JsonNode generate(Instant end) {
        var random = new Random(1);
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        ArrayNode streams = request.putArray("streams");
        var entriesByPod = new HashMap<String, ArrayNode>();
        for (int age = EVENTS; age > 0; age--) {
            int hostIndex = random.nextInt(POD_SUFFIXES.size());
            String host = "web-0" + (1 + hostIndex);
            String path = PATHS.get(random.nextInt(PATHS.size()));
            // In the last 20 minutes, one host cannot reach the payment service.
            boolean outage = age < 1_200 && host.equals("web-03") && path.equals("/checkout");
            boolean failed = outage || random.nextInt(200) == 0;
            Instant time = end.truncatedTo(ChronoUnit.SECONDS).minusSeconds(age);
            String line =
                    """
                    {"time":"%s","level":"%s","host":"%s","path":"%s","status":%s,"duration_ms":%s,"message":"%s"}\
                    """
                            .formatted(
                                    time,
                                    failed ? "error" : "info",
                                    host,
                                    path,
                                    failed ? 504 : 200,
                                    (failed ? 3_000 : 5) + random.nextInt(80),
                                    failed ? "upstream timeout" : "request completed");
            String app = path.equals("/checkout") ? "checkout" : "store";
            entriesByPod
                    .computeIfAbsent(
                            app + "-7d9f8-" + POD_SUFFIXES.get(hostIndex),
                            pod -> addStream(streams, app, pod, host))
                    .addArray()
                    .add(time.getEpochSecond() + "000000000")
                    .add(line);
        }
        return request;
    }

    /** Adds the stream of one pod, and returns the array for its entries. */
    private static ArrayNode addStream(ArrayNode streams, String app, String pod, String host) {
        ObjectNode stream = streams.addObject();
        stream.putObject("stream")
                .put("namespace", "demo")
                .put("app", app)
                .put("pod", pod)
                .put("host", host);
        return stream.putArray("values");
    }
}
