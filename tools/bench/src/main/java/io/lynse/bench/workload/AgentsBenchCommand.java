package io.lynse.bench.workload;

import io.lynse.bench.cluster.CpuMeter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@code lynse bench agents} command. */
@Command(
        name = "agents",
        description =
                "Pushes the logs of 2,000 pods to Lynse or VictoriaLogs through Loki's API, and"
                        + " measures the queries of Grafana's Explore page.")
public final class AgentsBenchCommand extends WorkloadCommand {

    private static final int CLIENTS = 16;
    private static final int ROUNDS = 15;
    private static final int SETTLE_SECONDS = 20;
    private static final int LOW_RATE_SECONDS = 60;
    private static final long SPAN_SECONDS = 6 * 3_600;

    /** The warm-up of a query ends at the first of these two limits. */
    private static final int WARM_UP_SECONDS = 5;

    private static final int WARM_UP_REPETITIONS = 20;

    @Option(
            names = "--logs",
            paramLabel = "FILE",
            arity = "1..*",
            required = true,
            description =
                    "samples of plain text logs; each application takes its lines from one file")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--lines",
            paramLabel = "N",
            description = "number of lines, a multiple of 200; default 3000000")
    private int lines = 3_000_000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "seed of the generated data; default 1")
    private long seed = 1;

    public AgentsBenchCommand() {
        super(Product.VICTORIALOGS);
    }

    @Override
    void validate() {
        PodLogs.validate(files, lines);
    }

    @Override
    void measure(WorkloadRun run) throws IOException, InterruptedException {
        run.log("encoding the requests for " + lines + " lines");
        long end = Instant.now().truncatedTo(ChronoUnit.HOURS).getEpochSecond();
        long start = end - SPAN_SECONDS;
        var logs = new PodLogs(files, lines, evenlyFrom(start), seed);
        List<ByteBuffer> pushes =
                run.store(
                        Stream.generate(() -> logs.nextPush(_ -> {}))
                                .limit(lines / PodLogs.PUSH_LINES));
        List<List<PodLogs.LogQuery>> rounds =
                IntStream.range(0, ROUNDS).mapToObj(logs::queries).toList();
        var tenant = new LogTenant(run);
        run.start(heap());

        CpuMeter cpu = run.cpuMeter();
        WorkloadRun.Measurement push = run.sendOnce("push", tenant.pushes(pushes), CLIENTS);
        run.pause(SETTLE_SECONDS);
        if (run.scaled(SETTLE_SECONDS) < SETTLE_SECONDS) tenant.awaitSearchable();
        double half = push.outcome().halfSeconds();
        push.row()
                .put("lines_per_s", lines / push.outcome().seconds())
                .put("first_half_lines_per_s", lines / 2.0 / half)
                .put("second_half_lines_per_s", lines / 2.0 / (push.outcome().seconds() - half))
                .put("server_cpu_s", run.serverSeconds(cpu))
                .print();

        List<List<PodLogs.LogQuery>> kinds =
                IntStream.range(0, rounds.getFirst().size())
                        .mapToObj(kind -> rounds.stream().map(round -> round.get(kind)).toList())
                        .toList();
        for (List<PodLogs.LogQuery> queries : kinds) {
            WorkloadRun.Measurement window =
                    run.sendOnce(queries.getFirst().name(), tenant.queries(queries, start, end), 1);
            window.row().put("first_ms", window.outcome().firstMillis()).print();
        }
        run.withSizes(
                        run.report()
                                .row("sizes")
                                .put("lines", lines)
                                .put("raw_mib", (double) logs.characters() / (1 << 20)))
                .print();
        for (List<PodLogs.LogQuery> queries : kinds)
            measureSteady(run, tenant, queries, start, end);
        if (run.startsServers()) measureLowRate(run, tenant, logs);
    }

    /** Repeats the queries after a warm-up. No time range occurs twice. */
    private static void measureSteady(
            WorkloadRun run, LogTenant tenant, List<PodLogs.LogQuery> queries, long start, long end)
            throws IOException, InterruptedException {
        String name = "steady: " + queries.getFirst().name();
        long shift = (long) ROUNDS * LogTenant.STEP_SECONDS;
        Requests warmUp =
                tenant.queries(
                        Collections.nCopies(WARM_UP_REPETITIONS, queries).stream()
                                .flatMap(List::stream)
                                .toList(),
                        start - 2 * shift,
                        end);
        run.measure(
                name,
                warmUp,
                new ClosedLoop.Plan(1, warmUp.count(), run.scaled(WARM_UP_SECONDS), 0, 0));
        run.sendOnce(name, tenant.queries(queries, start - shift, end), 1).print();
    }

    private PodLogs.Timeline evenlyFrom(long startSeconds) {
        return new PodLogs.Timeline(
                line ->
                        startSeconds * PodLogs.NANOS_PER_SECOND
                                + (long)
                                        ((line + 1.0)
                                                / lines
                                                * (SPAN_SECONDS - 1)
                                                * PodLogs.NANOS_PER_SECOND),
                Long.MIN_VALUE);
    }

    /** Measures the fixed cost of servers that receive one small push per second. */
    private static void measureLowRate(WorkloadRun run, LogTenant tenant, PodLogs logs)
            throws IOException, InterruptedException {
        int count = (int) Math.ceil(run.scaled(LOW_RATE_SECONDS));
        long now = Instant.now().getEpochSecond();
        Requests pushes =
                tenant.pushes(
                        IntStream.range(0, count)
                                .mapToObj(i -> ByteBuffer.wrap(logs.heartbeats(now + i)))
                                .toList());
        double writtenBefore = LocalServers.writtenMib();
        CpuMeter cpu = run.cpuMeter();
        WorkloadRun.Measurement window =
                run.measure("50 lines a second", pushes, ClosedLoop.Plan.paced(1, 1, count));
        Thread.sleep(Duration.ofSeconds(1)); // the interval of the last push
        double seconds = window.secondsSinceStart();
        window.row().put("cpu_percent", 100 * run.serverSeconds(cpu) / seconds);
        double gibPerSecond = (LocalServers.writtenMib() - writtenBefore) / 1024 / seconds;
        run.withSizes(window.row())
                .put(
                        "written_gib_per_node_day",
                        gibPerSecond * Duration.ofDays(1).toSeconds() / run.settings().nodes())
                .print();
    }
}
