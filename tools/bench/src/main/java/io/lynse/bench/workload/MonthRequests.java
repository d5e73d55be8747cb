package io.lynse.bench.workload;

import static io.lynse.bench.workload.PodLogs.NANOS_PER_SECOND;
import static io.lynse.bench.workload.PodLogs.STREAM_LINES;

import io.lynse.bench.workload.PodLogs.Burst;
import io.lynse.bench.workload.PodLogs.Pod;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Grafana's requests over a month of {@link PodLogs}, and the checks of their answers. */
final class MonthRequests {

    private static final int DAYS = 30;
    private static final long HOUR = 3_600;
    private static final long DAY = 24 * HOUR;
    private static final long STEP = 600;
    private static final long ROLLOUT_AGE = 21 * DAY;
    private static final String ALL = "{namespace=~\".+\"}";

    /** Unix seconds. The end is exclusive. */
    record Range(long start, long end) {
        Range shifted(long seconds) {
            return new Range(start + seconds, end + seconds);
        }

        boolean contains(Burst burst) {
            long second = burst.nanos() / NANOS_PER_SECOND;
            return start <= second && second < end;
        }
    }

    /** Compares a response with the bursts in the request's range, which are oldest first. */
    interface Check {
        void verify(JsonNode response, List<Burst> bursts) throws WrongAnswerException;
    }

    /**
     * A request without its time range.
     *
     * @param route ends with {@code ?} or {@code &}
     * @param stepSeconds 0 unless the query is a metric query
     */
    record Query(String route, long stepSeconds, Check check) {}

    record Request(String name, Range range, Query query) {
        /** Returns the request as Grafana refreshes it: one step later. */
        Request repeated() {
            return new Request(
                    name + ", repeated", range.shifted(Math.max(STEP, query.stepSeconds)), query);
        }

        /** The first point of a metric query counts the step before it. */
        String route() {
            return "/loki/api/v1/%sstart=%s&end=%s"
                    .formatted(query.route, range.start + query.stepSeconds, range.end);
        }
    }

    private final List<Burst> bursts;
    private final long endSeconds;

    /** Takes the bursts of {@link #timeline}, oldest first. Every day must have one. */
    MonthRequests(List<Burst> bursts, long endSeconds) {
        this.bursts = bursts;
        this.endSeconds = endSeconds;
    }

    /**
     * Puts the lines of each day into its last hour. Segments are clustered by the hour, and an
     * hour of a real cluster fills many segments. The lines of a burst are a nanosecond apart and
     * follow a full microsecond, so no burst touches the edge of a range or a step.
     */
    static PodLogs.Timeline timeline(int lines, long endSeconds) {
        long count = lines / STREAM_LINES;
        return new PodLogs.Timeline(
                line -> {
                    long position = (long) (line / STREAM_LINES) * DAYS;
                    long hour = endSeconds - (DAYS - 1 - position / count) * DAY - HOUR;
                    long micros = position % count * HOUR * 1_000_000 / count;
                    return hour * NANOS_PER_SECOND + 1_000 * micros + 1 + line % STREAM_LINES;
                },
                (endSeconds - ROLLOUT_AGE) * NANOS_PER_SECOND);
    }

    /** Returns the requests in the order of the measurement. Their values occur in the data. */
    List<Request> all() {
        var month = new Range(endSeconds - DAYS * DAY, endSeconds);
        var week = new Range(endSeconds - 7 * DAY, endSeconds);
        var hour = new Range(endSeconds - ROLLOUT_AGE - HOUR, endSeconds - ROLLOUT_AGE);
        Range dayBefore = hour.shifted(-DAY);
        String application = within(hour).getLast().pod().application();
        Pod replaced =
                bursts.reversed().stream()
                        .map(Burst::pod)
                        .filter(Pod::isReplaced)
                        .findFirst()
                        .orElseThrow();
        Burst traced = bursts.get(bursts.size() / 3);
        return List.of(
                new Request("newest lines of a pod", month, linesOf(bursts.getLast().pod())),
                new Request(
                        "an old hour of an application",
                        hour,
                        lines(
                                "{app=\"" + application + "\"}",
                                burst -> burst.pod().application().equals(application),
                                0)),
                new Request(
                        "an old hour of a pod",
                        dayBefore,
                        linesOf(within(dayBefore).getLast().pod())),
                new Request("newest lines of a replaced pod", month, linesOf(replaced)),
                new Request("label names", month, labelNames()),
                new Request("values of namespace", month, values("namespace", Pod::namespace)),
                new Request("values of pod", month, values("pod", Pod::name)),
                new Request(
                        "a trace id",
                        month,
                        lines(
                                ALL + " |= \"" + traced.traceText() + "\"",
                                traced::equals,
                                STREAM_LINES - 1)),
                new Request(
                        "absent text in an application",
                        month,
                        lines("{app=\"app3\"} |= \"nosuchword\"", _ -> false, 0)),
                new Request("size of an application", month, size("app9")),
                new Request("volume by namespace, 7 days", week, volume(STEP)),
                new Request("volume by namespace", month, volume(HOUR)),
                new Request("error panel, 7 days", week, failures("")),
                new Request("error panel with logfmt, 7 days", week, failures(" | logfmt")),
                new Request("series", month, series()));
    }

    /** Throws {@link WrongAnswerException} if the response contradicts the generated lines. */
    void verify(Request request, byte[] response) throws IOException {
        request.query.check.verify(JsonMapper.shared().readTree(response), within(request.range));
    }

    private List<Burst> within(Range range) {
        return bursts.stream().filter(range::contains).toList();
    }

    private static Query linesOf(Pod pod) {
        return lines("{pod=\"" + pod.name() + "\"}", burst -> burst.pod().equals(pod), 0);
    }

    /** The query selects the lines of each matching burst from the position {@code firstLine}. */
    private static Query lines(String query, Predicate<Burst> matches, int firstLine) {
        return new Query(
                "query_range?query=" + encode(query) + "&limit=" + PodLogs.LINE_LIMIT + "&",
                0,
                (response, bursts) -> {
                    List<Burst> newest =
                            bursts.reversed().stream()
                                    .filter(matches)
                                    .limit(PodLogs.LINE_LIMIT / STREAM_LINES)
                                    .toList();
                    var times = new ArrayList<Long>();
                    var texts = new HashMap<Long, String>();
                    for (JsonNode stream : response.requiredAt("/data/result")) {
                        for (JsonNode entry : stream.path("values")) {
                            times.add(entry.path(0).asLong());
                            texts.put(entry.path(0).asLong(), entry.path(1).asString());
                        }
                    }
                    List<Long> expected =
                            newest.stream()
                                    .flatMapToLong(burst ->
                                            LongStream.range(
                                                    burst.nanos() + firstLine,
                                                    burst.nanos() + STREAM_LINES))
                                    .boxed()
                                    .toList();
                    WrongAnswerException.expect(
                            "the number of lines", times.size(), expected.size());
                    expectSame("the line at", Set.copyOf(times), Set.copyOf(expected));
                    for (Burst burst : newest)
                        WrongAnswerException.require(
                                texts.getOrDefault(burst.nanos() + STREAM_LINES - 1, "")
                                        .endsWith(burst.traceText()),
                                "no line ends with the trace id " + burst.traceText());
                });
    }

    private static Query volume(long stepSeconds) {
        return counts("namespace", Pod::namespace, ALL, stepSeconds, _ -> STREAM_LINES);
    }

    private static Query failures(String parser) {
        return counts(
                "app",
                Pod::application,
                "{namespace=\"team1\"} |~ \"(?i)fail\"" + parser,
                STEP,
                burst -> burst.pod().namespace().equals("team1") ? burst.failures() : 0);
    }

    private record Point(String label, long second) {}

    private static Query counts(
            String label,
            Function<Pod, String> value,
            String selection,
            long step,
            ToIntFunction<Burst> count) {
        String query = "sum by (%s) (count_over_time(%s [%ss]))".formatted(label, selection, step);
        return new Query(
                "query_range?query=" + encode(query) + "&step=" + step + "&",
                step,
                (response, bursts) -> {
                    var actual = new HashMap<Point, Long>();
                    for (JsonNode series : response.requiredAt("/data/result")) {
                        String name = series.path("metric").path(label).asString("");
                        for (JsonNode point : series.path("values"))
                            actual.merge(
                                    new Point(name, point.path(0).asLong()),
                                    point.path(1).asLong(),
                                    Long::sum);
                    }
                    var expected = new HashMap<Point, Long>();
                    for (Burst burst : bursts) {
                        long lines = count.applyAsInt(burst);
                        long second = Math.ceilDiv(burst.nanos(), step * NANOS_PER_SECOND) * step;
                        if (lines > 0)
                            expected.merge(
                                    new Point(value.apply(burst.pod()), second), lines, Long::sum);
                    }
                    expectSame("the count", actual.entrySet(), expected.entrySet());
                });
    }

    private static Query labelNames() {
        return new Query(
                "labels?",
                0,
                (response, _) -> {
                    var names = new HashSet<>(strings(data(response)));
                    names.removeAll(Set.of("index", "service_name")); // Lynse adds these labels.
                    expectSame("the label", names, Set.of("namespace", "app", "pod", "node"));
                });
    }

    private static Query values(String label, Function<Pod, String> value) {
        return new Query(
                "label/" + label + "/values?",
                0,
                (response, bursts) ->
                        expectSame("the value", strings(data(response)), distinct(bursts, value)));
    }

    private static Query series() {
        return new Query(
                "series?" + encode("match[]") + "=" + encode(ALL) + "&",
                0,
                (response, bursts) ->
                        expectSame(
                                "the series of the pod",
                                strings(data(response).map(labels -> labels.path("pod"))),
                                distinct(bursts, Pod::name)));
    }

    private static Query size(String application) {
        return new Query(
                "index/stats?query=" + encode("{app=\"" + application + "\"}") + "&",
                0,
                (response, bursts) ->
                        WrongAnswerException.expect(
                                "the number of bytes",
                                response.required("bytes").asLong(),
                                bursts.stream()
                                        .filter(burst ->
                                                burst.pod().application().equals(application))
                                        .mapToLong(Burst::bytes)
                                        .sum()));
    }

    private static Stream<JsonNode> data(JsonNode response) {
        return response.path("data").valueStream();
    }

    private static Set<String> strings(Stream<JsonNode> values) {
        return values.map(value -> value.asString("")).collect(Collectors.toSet());
    }

    private static Set<String> distinct(List<Burst> bursts, Function<Pod, String> value) {
        return bursts.stream().map(Burst::pod).map(value).collect(Collectors.toSet());
    }

    private static <T> void expectSame(String subject, Set<T> actual, Set<T> expected)
            throws WrongAnswerException {
        for (T element : expected) {
            if (!actual.contains(element))
                throw new WrongAnswerException(subject + " " + element + " is missing");
        }
        for (T element : actual) {
            if (!expected.contains(element))
                throw new WrongAnswerException(subject + " " + element + " is not in the data");
        }
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
