package io.lynse.bench.workload;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates the Loki pushes of a Kubernetes cluster, and the queries with their expected answers.
 * The cluster has 10 namespaces of 4 applications of 50 pods. A push has 10 lines from each of 20
 * pods of one agent.
 */
final class PodLogs {

    static final int PUSH_LINES = 200;
    static final int AGENTS = 50;
    static final int LINE_LIMIT = 1_000;
    static final int STREAM_LINES = 10;
    static final long NANOS_PER_SECOND = 1_000_000_000;

    private static final int APPLICATIONS = 40;
    private static final int NAMESPACE_APPLICATIONS = 4;
    private static final int KEPT_TRACE_IDS = 20;
    private static final String REPLACED_SUFFIX = "-old";
    private static final String ALL = "{namespace=~\".+\"}";
    private static final long SOURCE_BYTES_MAX = 16 << 20;

    /** Matches the last three digits of a number with five or more. */
    private static final Pattern VARIABLE_DIGITS = Pattern.compile("(?<=\\d\\d)\\d{3}(?!\\d)");

    /**
     * A query in both languages. The expected answer is the number of lines, or the sum of an
     * aggregation.
     */
    record LogQuery(String name, String logQl, String logsQl, long expected) {
        boolean aggregates() {
            return logQl.startsWith("sum");
        }
    }

    /**
     * The times of the lines.
     *
     * @param nanos maps the number of a line, from 0, to its Unix time in nanoseconds
     * @param rolloutNanos before this time, the pods of the last application have other names
     */
    record Timeline(IntToLongFunction nanos, long rolloutNanos) {}

    record Pod(String namespace, String application, String name, String node) {
        private static Pod of(int pod, String nameSuffix) {
            int application = pod / AGENTS;
            return new Pod(
                    "team" + application / NAMESPACE_APPLICATIONS,
                    "app" + application,
                    String.format(Locale.ROOT, "app%d-%04d%s", application, pod, nameSuffix),
                    "node" + pod % AGENTS);
        }

        boolean isReplaced() {
            return name.endsWith(REPLACED_SUFFIX);
        }

        private String streamPrefix() {
            return "{\"stream\":{\"namespace\":\""
                    + namespace
                    + "\",\"app\":\""
                    + application
                    + "\",\"pod\":\""
                    + name
                    + "\",\"node\":\""
                    + node
                    + "\"},\"values\":[";
        }
    }

    /**
     * The ten lines of one pod in a push. The last line ends with the trace id.
     *
     * @param nanos the time of the first line
     * @param failures the number of lines that contain "fail" in any letter case
     * @param bytes the size of the lines in UTF-8
     */
    record Burst(Pod pod, long nanos, long traceId, int failures, int bytes) {
        String traceText() {
            return HexFormat.of().toHexDigits(traceId);
        }
    }

    /** A source line, as the JSON-escaped parts between its variable digits. */
    private record Template(
            List<String> parts, int length, int bytes, boolean hasFail, boolean hasSegfault) {
        static Template of(String line) {
            List<String> parts =
                    Stream.of(VARIABLE_DIGITS.split(line, -1))
                            .map(JsonMapper.shared()::writeValueAsString)
                            .map(quoted -> quoted.substring(1, quoted.length() - 1))
                            .toList();
            return new Template(
                    parts,
                    line.length(),
                    line.getBytes(StandardCharsets.UTF_8).length,
                    line.toLowerCase(Locale.ROOT).contains("fail"),
                    line.contains("segfault"));
        }
    }

    private final List<List<Template>> sources = new ArrayList<>();
    private final List<Pod> pods =
            IntStream.range(0, APPLICATIONS * AGENTS).mapToObj(pod -> Pod.of(pod, "")).toList();
    private final List<Pod> replacedPods =
            IntStream.range((APPLICATIONS - 1) * AGENTS, APPLICATIONS * AGENTS)
                    .mapToObj(pod -> Pod.of(pod, REPLACED_SUFFIX))
                    .toList();
    private final SplittableRandom random;
    private final int lines;
    private final Timeline timeline;
    private final int[] linesByPod = new int[APPLICATIONS * AGENTS];
    private final int[] failuresByNamespace = new int[APPLICATIONS / NAMESPACE_APPLICATIONS];
    private final int[] segfaultsByApplication = new int[APPLICATIONS];
    private final List<String> traceIds = new ArrayList<>();
    private int generated;
    private long characters;

    PodLogs(List<Path> files, int lines, Timeline timeline, long seed) throws IOException {
        this.lines = lines;
        this.timeline = timeline;
        random = new SplittableRandom(seed);
        // The order in which a shell expands a pattern depends on the locale.
        for (Path file : files.stream().sorted().toList()) {
            List<Template> templates =
                    new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line -> !line.isBlank())
                            .map(line -> Template.of(line.strip()))
                            .toList();
            if (templates.size() <= STREAM_LINES)
                throw new IOException(file + " must have more than " + STREAM_LINES + " lines");
            sources.add(templates);
        }
    }

    /** Throws {@link IllegalArgumentException} if {@code --logs} or {@code --lines} is invalid. */
    static void validate(List<Path> files, int lines) {
        WorkloadCommand.require(
                lines > 0 && lines % PUSH_LINES == 0,
                "--lines must be a positive multiple of " + PUSH_LINES);
        validate(files);
    }

    static void validate(List<Path> files) {
        for (Path file : files)
            WorkloadCommand.require(Files.isRegularFile(file), "--logs " + file + " is not a file");
        WorkloadCommand.require(
                files.stream().mapToLong(file -> file.toFile().length()).sum() <= SOURCE_BYTES_MAX,
                "--logs must have at most 16 MiB in total; a few thousand lines per file are"
                        + " enough");
    }

    long characters() {
        return characters;
    }

    /** Returns the body of the next push, and passes its bursts to the listener. */
    byte[] nextPush(Consumer<Burst> listener) {
        int agent = generated / PUSH_LINES % AGENTS;
        int[] applications = RandomRotation.permutation(APPLICATIONS, random);
        var json = new StringBuilder(1 << 16).append("{\"streams\":[");
        for (int stream = 0; stream < PUSH_LINES / STREAM_LINES; stream++) {
            int pod = applications[stream] * AGENTS + agent;
            List<Template> source = sources.get(applications[stream] % sources.size());
            int first = random.nextInt(source.size() - STREAM_LINES);
            if (stream > 0) json.append(',');
            listener.accept(appendBurst(json, pod, source.subList(first, first + STREAM_LINES)));
        }
        return json.append("]}").toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a push with one short line from each pod of the first application. */
    byte[] heartbeats(long epochSeconds) {
        return IntStream.range(0, AGENTS)
                .mapToObj(pod ->
                        "%s[\"%s\",\"still running\"]]}"
                                .formatted(
                                        pods.get(pod).streamPrefix(),
                                        epochSeconds * NANOS_PER_SECOND + pod))
                .collect(Collectors.joining(",", "{\"streams\":[", "]}"))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the queries of a round from 0 to 14. All pushes must have been generated. */
    List<LogQuery> queries(int round) {
        int pod = round * 131;
        int team = round % failuresByNamespace.length;
        String ofPod = "{pod=\"" + pods.get(pod).name() + "\"}";
        String ofApplication = "{app=\"app" + round + "\"}";
        String ofTeam = "{namespace=\"team" + team + "\"}";
        String id = '"' + traceIds.get(round) + '"';
        String idSuffix = '"' + id.substring(2);
        int applicationLines =
                Arrays.stream(linesByPod, round * AGENTS, (round + 1) * AGENTS).sum();
        return List.of(
                new LogQuery(
                        "newest lines of a pod",
                        ofPod,
                        ofPod,
                        Math.min(LINE_LIMIT, linesByPod[pod])),
                new LogQuery(
                        "newest lines of an application",
                        ofApplication,
                        ofApplication,
                        Math.min(LINE_LIMIT, applicationLines)),
                new LogQuery("a trace id, everywhere", ALL + " |= " + id, id, 1),
                new LogQuery(
                        "a trace id as a substring", ALL + " |= " + idSuffix, "~" + idSuffix, 1),
                new LogQuery(
                        "absent text in an application",
                        ofApplication + " |= \"segfault\"",
                        ofApplication + " ~\"segfault\"",
                        Math.min(LINE_LIMIT, segfaultsByApplication[round])),
                new LogQuery(
                        "failures of a team by application",
                        "sum by (app) (count_over_time(" + ofTeam + " |~ \"(?i)fail\" [5m]))",
                        ofTeam + " ~\"(?i)fail\" | stats by (_time:5m, app) count() n",
                        failuresByNamespace[team]),
                volume(lines));
    }

    static LogQuery volume(long expectedLines) {
        return new LogQuery(
                "volume by namespace",
                "sum by (namespace) (count_over_time(" + ALL + "[5m]))",
                "* | stats by (_time:5m, namespace) count() n",
                expectedLines);
    }

    /** Returns a query that applies a regular expression to all lines. Its answer is not known. */
    static LogQuery matchesByApplication(String pattern) {
        return new LogQuery(
                "matches by application",
                "sum by (app) (count_over_time(" + ALL + " |~ \"" + pattern + "\" [5m]))",
                "~\"" + pattern + "\" | stats by (_time:5m, app) count() n",
                -1);
    }

    private Burst appendBurst(StringBuilder json, int pod, List<Template> templates) {
        long nanos = timeline.nanos().applyAsLong(generated);
        int application = pod / AGENTS;
        Pod labels =
                application == APPLICATIONS - 1 && nanos < timeline.rolloutNanos()
                        ? replacedPods.get(pod % AGENTS)
                        : pods.get(pod);
        json.append(labels.streamPrefix());
        int failures = 0;
        int bytes = 0;
        for (int i = 0; i < STREAM_LINES; i++) {
            Template line = templates.get(i);
            json.append(i == 0 ? "[\"" : "\"],[\"")
                    .append(timeline.nanos().applyAsLong(generated++))
                    .append("\",\"");
            appendText(json, line);
            characters += line.length();
            bytes += line.bytes();
            if (line.hasFail()) failures++;
            if (line.hasSegfault()) segfaultsByApplication[application]++;
        }
        long traceId = random.nextLong();
        String id = HexFormat.of().toHexDigits(traceId);
        String trace = " trace=" + id;
        json.append(trace).append("\"]]}");
        if (generated % (lines / KEPT_TRACE_IDS) == 0) traceIds.add(id);
        characters += trace.length();
        linesByPod[pod] += STREAM_LINES;
        failuresByNamespace[application / NAMESPACE_APPLICATIONS] += failures;
        return new Burst(labels, nanos, traceId, failures, bytes + trace.length());
    }

    private void appendText(StringBuilder json, Template line) {
        json.append(line.parts().getFirst());
        for (int part = 1; part < line.parts().size(); part++) {
            for (int digit = 0; digit < 3; digit++) json.append((char) ('0' + random.nextInt(10)));
            json.append(line.parts().get(part));
        }
    }
}
