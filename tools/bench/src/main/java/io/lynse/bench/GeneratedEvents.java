package io.lynse.bench;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Generates the JSON request log of a web application, and records the answers to the benchmark's
 * queries. The seed is fixed. Memory use does not depend on the number of events.
 */
final class GeneratedEvents {

    /** Occurs only in the message of events with status 504. */
    static final String KEYWORD = "timeout";

    static final int BUCKET_MINUTES = 10;

    /** The day of all events, in UTC. */
    static final String DAY = "2026-01-15";

    private static final long START_MILLIS = Instant.parse(DAY + "T00:00:00Z").toEpochMilli();
    private static final long SPAN_MILLIS = 24 * 3_600_000L;
    private static final long BUCKET_MILLIS = BUCKET_MINUTES * 60_000L;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final int DURATION_MILLIS_MAX = 5_000;
    private static final int USERS = 50_000;
    private static final int TRACE_SAMPLES = 1_000;

    private static final List<String> HOSTS =
            IntStream.range(10, 50).mapToObj(n -> "web-" + n).toList();
    private static final List<String> SERVICES =
            List.of(
                    "catalog",
                    "checkout",
                    "accounts",
                    "payments",
                    "shipping",
                    "search",
                    "reviews",
                    "billing",
                    "inventory",
                    "sessions");
    private static final List<String> METHODS =
            List.of("GET", "GET", "GET", "GET", "POST", "POST", "PUT", "DELETE");
    private static final List<String> PATHS =
            IntStream.range(0, 300)
                    .mapToObj(n ->
                            "/api/v1/" + SERVICES.get(n % SERVICES.size()) + "/items/" + (100 + n))
                    .toList();

    private record StatusKind(int percent, int status, String level, String message) {}

    private static final List<StatusKind> STATUSES =
            List.of(
                    new StatusKind(78, 200, "info", "request completed"),
                    new StatusKind(6, 201, "info", "resource created successfully"),
                    new StatusKind(5, 304, "info", "cached response is still valid"),
                    new StatusKind(2, 400, "warn", "request body failed validation"),
                    new StatusKind(2, 401, "warn", "access token is missing or expired"),
                    new StatusKind(4, 404, "warn", "requested resource was not found"),
                    new StatusKind(2, 500, "error", "database connection was refused"),
                    new StatusKind(
                            1, 504, "error", "upstream " + KEYWORD + " while reading response"));

    /** An event that a lookup by trace id must return. */
    record TraceSample(String traceId, String line) {}

    private final SplittableRandom random = new SplittableRandom(1);
    private final int total;
    private final Map<String, Long> countByStatus = new HashMap<>();
    private final Map<Long, Long> countByBucket = new HashMap<>();
    private final Map<Long, Long> errorsByBucket = new HashMap<>();
    private final Map<String, Long> countByHost = new HashMap<>();
    private final Map<String, int[]> durationHistogramByPath = new HashMap<>();
    private final List<TraceSample> traces = new ArrayList<>();
    private int generated;

    /**
     * Creates a generator.
     *
     * @param total the number of events, which are spread evenly over one day
     */
    GeneratedEvents(int total) {
        this.total = total;
    }

    boolean hasNext() {
        return generated < total;
    }

    /** Returns the next event, in ASCII and without a line end. */
    String next() {
        long millis =
                START_MILLIS + (generated * SPAN_MILLIS + random.nextLong(SPAN_MILLIS)) / total;
        StatusKind kind = nextStatus();
        double uniform = random.nextDouble();
        int path = (int) (uniform * uniform * PATHS.size()); // a few paths get much of the traffic
        int duration =
                (int)
                        Math.min(
                                DURATION_MILLIS_MAX,
                                Math.exp(3 + path % 7 * 0.2 + random.nextGaussian()));
        // Two consecutive outputs of this generator never repeat within its period.
        String traceId =
                HexFormat.of().toHexDigits(random.nextLong())
                        + HexFormat.of().toHexDigits(random.nextLong());
        String host = pick(HOSTS);
        String line =
                ("{\"timestamp\":\"" + TIME.format(Instant.ofEpochMilli(millis)))
                        + ("\",\"level\":\"" + kind.level())
                        + ("\",\"host\":\"" + host)
                        + ("\",\"service\":\"" + SERVICES.get(path % SERVICES.size()))
                        + ("\",\"method\":\"" + pick(METHODS))
                        + ("\",\"path\":\"" + PATHS.get(path))
                        + ("\",\"status\":" + kind.status())
                        + (",\"duration_ms\":" + duration)
                        + (",\"user_id\":" + random.nextInt(USERS))
                        + (",\"trace_id\":\"" + traceId)
                        + ("\",\"message\":\"" + kind.message() + "\"}");
        countByStatus.merge(String.valueOf(kind.status()), 1L, Long::sum);
        countByHost.merge(host, 1L, Long::sum);
        long bucket = millis - millis % BUCKET_MILLIS;
        countByBucket.merge(bucket, 1L, Long::sum);
        if (kind.level().equals("error")) errorsByBucket.merge(bucket, 1L, Long::sum);
        durationHistogramByPath
                .computeIfAbsent(PATHS.get(path), _ -> new int[DURATION_MILLIS_MAX + 1])[
                duration]++;
        if (generated++ % Math.ceilDiv(total, TRACE_SAMPLES) == 0) {
            traces.add(new TraceSample(traceId, line));
        }
        return line;
    }

    /** Returns events that are spread evenly over the generated events. */
    List<TraceSample> traces() {
        return List.copyOf(traces);
    }

    long keywordCount() {
        return countByStatus.getOrDefault("504", 0L);
    }

    Map<String, Long> countByStatus() {
        return Map.copyOf(countByStatus);
    }

    Map<String, Long> countByHost() {
        return Map.copyOf(countByHost);
    }

    /** Returns the counts by the start of each time bucket, in RFC 3339. */
    Map<String, Long> countByBucket() {
        return byTimeText(countByBucket);
    }

    /** Like {@link #countByBucket}, for the events with the level {@code error}. */
    Map<String, Long> errorsByBucket() {
        return byTimeText(errorsByBucket);
    }

    private static Map<String, Long> byTimeText(Map<Long, Long> byMillis) {
        var counts = new HashMap<String, Long>();
        byMillis.forEach(
                (millis, count) -> counts.put(Instant.ofEpochMilli(millis).toString(), count));
        return counts;
    }

    /** Returns, for each path, how many events have each value of {@code duration_ms}. */
    Map<String, int[]> durationHistogramByPath() {
        return Map.copyOf(durationHistogramByPath);
    }

    private StatusKind nextStatus() {
        int percentile = random.nextInt(100);
        for (StatusKind kind : STATUSES) {
            percentile -= kind.percent();
            if (percentile < 0) return kind;
        }
        throw new IllegalStateException("the shares of the statuses do not add up to 100");
    }

    private String pick(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }
}
