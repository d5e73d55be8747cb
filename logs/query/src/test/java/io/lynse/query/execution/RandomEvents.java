package io.lynse.query.execution;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Generates events with missing fields, mixed types, numeric strings and non-ASCII text. */
final class RandomEvents {
    static final List<Object> NUMBERS =
            List.of(0L, 1L, 2L, 7L, -3L, 200L, 404L, 2.5, -0.25, 7.5, 2.0, 0.1);
    static final List<Object> WORDS =
            List.of(
                    "error", "ERROR", "Warn", "auth", "oauth", "web-1", "a b", "", "é", "Été",
                    "Ошибка", "日本", "😀", "ｚ", "q\"\\z", "50%");
    static final List<Object> MIXED =
            List.of(
                    7L,
                    "7",
                    "07",
                    200L,
                    "200",
                    "2.5",
                    2.5,
                    "-3",
                    "1e3",
                    "7.0",
                    7.0,
                    "7up",
                    "error",
                    "",
                    true,
                    false,
                    "true",
                    9007199254740993L,
                    Long.MAX_VALUE);

    /** The second start puts events on both sides of the epoch. */
    static final List<Instant> STARTS =
            List.of(Instant.parse("2025-01-15T08:00:00Z"), Instant.ofEpochSecond(-4_000));

    /** Lines that the parse command reads, and the fields that each format finds in them. */
    static final Map<String, Map<String, Map<String, Object>>> MESSAGES =
            Map.of(
                    "{\"n\":5,\"u\":{\"id\":\"é\"},\"w\":[1,2],\"z\":true}",
                    Map.of("json", Map.of("n", 5L, "u.id", "é", "w", "[1,2]", "z", true)),
                    "n=1 w=\"a b\",z= n=12;status=ok",
                    Map.of("logfmt", Map.of("n", "12", "w", "a b", "status", "ok")),
                    "10.0.0.1 - bo [15/Jan/2025:08:00:00 +0000] \"GET /a HTTP/1.1\" 404 7 \"r\" \"u"
                            + " a\" x",
                    Map.of(
                            "combined",
                            Map.of(
                                    "client_ip",
                                    "10.0.0.1",
                                    "user",
                                    "bo",
                                    "method",
                                    "GET",
                                    "uri",
                                    "/a",
                                    "protocol",
                                    "HTTP/1.1",
                                    "status",
                                    404L,
                                    "bytes",
                                    7L,
                                    "referer",
                                    "r",
                                    "user_agent",
                                    "u a")));

    private RandomEvents() {}

    static <T> T pick(Random random, List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    static List<Map<String, Object>> generate(Random random) {
        Instant start = pick(random, STARTS);
        boolean equalTimes = random.nextInt(4) == 0;
        List<String> messages = MESSAGES.keySet().stream().sorted().toList();
        List<String> arrays = FunctionModels.ARRAYS.keySet().stream().sorted().toList();
        var events = new ArrayList<Map<String, Object>>();
        for (int i = random.nextInt(160); i > 0; i--) {
            var event = new HashMap<String, Object>();
            event.put("n", pick(random, NUMBERS));
            event.put("w", pick(random, WORDS));
            event.put("m", pick(random, MIXED));
            event.put("host", pick(random, List.of("web-1", "web-2", "DB")));
            event.put("msg", pick(random, messages));
            event.put("arr", pick(random, arrays));
            event.keySet().removeIf(_ -> random.nextInt(5) == 0);
            if (random.nextInt(20) == 0) event.put("z", pick(random, MIXED));
            event.put("id", (long) i);
            event.put("index", pick(random, List.of("main", "main", "main", "app", "app_2")));
            event.put("_source", pick(random, List.of("http", "file")));
            event.put("_sourcetype", "raw");
            event.put(
                    "_time",
                    equalTimes
                            ? start.plusSeconds(random.nextInt(30) * 300L)
                            : start.plusNanos(random.nextLong(9_000_000_000_000L)));
            var raw = new StringBuilder("at");
            for (int word = 0; word < 4; word++) {
                raw.append(pick(random, List.of(" ", " ", "=", "_", "")));
                raw.append(pick(random, random.nextInt(4) == 0 ? NUMBERS : WORDS));
            }
            event.put("_raw", raw.toString().strip());
            events.add(event);
        }
        return events;
    }
}
