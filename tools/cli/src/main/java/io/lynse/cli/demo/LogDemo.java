package io.lynse.cli.demo;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.Retry;
import io.lynse.cli.ingest.BatchSender;
import io.lynse.cli.query.ResultRows;
import io.lynse.cli.query.TablePrinter;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** Loads an hour of generated request logs that contain an outage, and finds it with queries. */
final class LogDemo {

    static final int EVENTS = 3_600;

    static final List<String> QUERIES =
            List.of(
                    "* | stats count, p95(duration_ms) as p95_ms by path | sort -p95_ms",
                    "status>=500 | timechart span=15m count",
                    "timeout | top 3 host",
                    "level=error | tail 2 | table _time, host, path, message");

    private static final String SOURCE = "demo";
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> PATHS = List.of("/products", "/search", "/cart", "/checkout");
    private static final int HOSTS = 6;

    private LogDemo() {}

    static void run(LogsClient client, Progress progress, PrintStream out) {
        progress.start(String.format(Locale.ROOT, "Loading %,d generated log events", EVENTS));
        load(client, progress::update);
        progress.done(String.format(Locale.ROOT, "Loaded %,d generated log events", EVENTS));
        for (String query : QUERIES) {
            ResultRows result = ResultRows.of(client.query(Map.of("q", query)).path("data"));
            var table = new StringWriter();
            try (var printer = new TablePrinter(new PrintWriter(table), result.columns())) {
                result.rows().forEach(printer::print);
            }
            out.printf("%n  %s%n%s", query, table.toString().indent(6));
        }
    }

    /** Stores the events of the hour before now. */
    static void load(LogsClient client, Consumer<String> warnings) {
        byte[] lines = generate(Instant.now()).getBytes(StandardCharsets.UTF_8);
        var sender = new BatchSender(client, Map.of("X-Source", SOURCE), RETRY_TIMEOUT, warnings);
        long accepted = sender.send(lines).accepted();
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

    /** Returns one JSON line for each second before {@code end}. */
    static String generate(Instant end) {
        var random = new Random(1);
        var lines = new StringBuilder();
        for (int age = EVENTS; age > 0; age--) {
            String host = "web-0" + (1 + random.nextInt(HOSTS));
            String path = PATHS.get(random.nextInt(PATHS.size()));
            // In the last 20 minutes, one host cannot reach the payment service.
            boolean outage = age < 1_200 && host.equals("web-03") && path.equals("/checkout");
            boolean failed = outage || random.nextInt(200) == 0;
            lines.append(
                    """
                    {"time":"%s","level":"%s","host":"%s","path":"%s","status":%s,"duration_ms":%s,"message":"%s"}
                    """
                            .formatted(
                                    end.truncatedTo(ChronoUnit.SECONDS).minusSeconds(age),
                                    failed ? "error" : "info",
                                    host,
                                    path,
                                    failed ? 504 : 200,
                                    (failed ? 3_000 : 5) + random.nextInt(80),
                                    failed ? "upstream timeout" : "request completed"));
        }
        return lines.toString();
    }
}
