package io.lynse.tests.loki;

import io.lynse.testkit.http.Api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Random entries within one minute. Many share a timestamp, and most lie on a whole second or one
 * nanosecond beside it.
 */
record GeneratedLogs(String index, List<Entry> entries) {
    static final long SECOND = 1_000_000_000;
    static final long START = 1_750_000_020 * SECOND;
    static final long END = START + 60 * SECOND;

    /** The values of the label {@code app}, each with its own line format. */
    static final List<String> APPS = List.of("json", "logfmt", "access");

    static GeneratedLogs push(LokiClient client, String index, int count, Random random)
            throws IOException {
        var entries = new ArrayList<Entry>();
        for (int i = 0; i < count; i++) {
            String app = APPS.get(random.nextInt(APPS.size()));
            String level = pick(random, "info", "info", "warn", "error");
            long time =
                    START
                            + random.nextInt(1, 60) * SECOND
                            + pick(random, 0, 0, 0, 1, -1, 123_456_789);
            entries.add(
                    new Entry(
                            time,
                            line(app, i, random),
                            Map.of(
                                    "index",
                                    index,
                                    "app",
                                    app,
                                    "level",
                                    level,
                                    "detected_level",
                                    level,
                                    "service_name",
                                    app,
                                    "host",
                                    "web-" + random.nextInt(6),
                                    "source",
                                    "generator",
                                    "sourcetype",
                                    "text",
                                    "env",
                                    pick(random, "prod", "Prod", "prod-eu", "007", "7", "a*", ""),
                                    "trace",
                                    pick(random, "", "", "t1", "t2"))));
        }
        client.push(entries);
        return new GeneratedLogs(index, entries);
    }

    /**
     * Pushes entries whose lines have fields with the names of labels, and sends others as native
     * items. The source type {@code item} marks the latter.
     */
    static GeneratedLogs sendMixed(LokiClient client, String index, int count, Random random)
            throws IOException {
        var entries = new ArrayList<Entry>();
        var pushed = new ArrayList<Entry>();
        var items = new ArrayList<Object>();
        for (int i = 0; i < count; i++) {
            String app = APPS.get(random.nextInt(APPS.size()));
            String level = pick(random, "info", "warn", "error");
            long second = START / SECOND + random.nextInt(1, 60);
            var entry =
                    new Entry(
                            second * SECOND,
                            line(app, i, random),
                            Map.of("index", index, "service_name", app, "detected_level", level));
            if (random.nextBoolean()) {
                pushed.add(
                        withMisleadingFields(entry.with("app", app).with("level", level), random));
                entries.add(pushed.getLast());
                continue;
            }
            // The model has no stored fields, so the line must not have one that a query names.
            String line = entry.line().replaceAll(",\"app\":\"inner\"| app=inner", "");
            String host = "web-" + random.nextInt(6);
            items.add(
                    Map.of(
                            "event",
                            line,
                            "time",
                            second,
                            "index",
                            index,
                            "host",
                            host,
                            "source",
                            app,
                            "sourcetype",
                            "item",
                            "fields",
                            Map.of("severity", level)));
            entries.add(
                    new Entry(entry.timeNanos(), line, entry.labels())
                            .with("host", host)
                            .with("source", app)
                            .with("sourcetype", "item"));
        }
        client.push(pushed);
        client.api()
                .postJson("/api/v1/ingest", Api.JSON.writeValueAsString(items))
                .orFail("ingest");
        return new GeneratedLogs(index, entries);
    }

    private static Entry withMisleadingFields(Entry entry, Random random) {
        String fields =
                Stream.of("env", "host", "trace", "absent", "source", "index", "service_name")
                        .map(name -> name + "=" + pick(random, "prod", "web-1", "t1"))
                        .collect(Collectors.joining(" ", " ", ""));
        String line = entry.line().startsWith("method=") ? entry.line() + fields : entry.line();
        return new Entry(entry.timeNanos(), line, entry.labels())
                .with("pod", pick(random, "web-1", "web-2"))
                .with("host", pick(random, "", "", "web-1", "web-5"))
                .with("env", pick(random, "", "prod", "7"))
                .with("trace", pick(random, "", "t1", "t2"));
    }

    private static String line(String app, int id, Random random) {
        if (random.nextInt(10) == 0)
            return pick(random, "connection reset ", "Größe 日本 😀 ", "a.b* C:\\tmp ") + id;
        String format =
                switch (app) {
                    case "json" ->
                            "{\"method\":\"%s\",\"status\":%s,\"took\":\"%s\",\"size\":\"%s\",\"req\":{\"cost\":%s},\"app\":\"inner\",\"tags\":[%s]}";
                    case "logfmt" ->
                            "method=%s status=%s took=%s size=%s req_cost=%s app=inner"
                                    + " msg=\"request %s done\"";
                    default -> "%s %s [%s] %s %s #%s";
                };
        return format.formatted(
                pick(random, "GET", "POST", "get"),
                pick(random, 200, 200, 404, 500),
                pick(random, "250ms", "1.5s", "2m", "slow"),
                pick(random, "512B", "1KB", "1KiB"),
                pick(random, "0", "1.50", "-2", "0.25", "1e2", "8"),
                id);
    }

    String selector() {
        return "{index=\"" + index + "\"}";
    }

    @SafeVarargs
    static <T> T pick(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
