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

    /** VictoriaLogs acknowledges lines before they are searchable. */
    private static final int PEER_SETTLE_SECONDS_MIN = 3;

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
        int settleSecondsMin =
                run.settings().product() == Product.LYNSE ? 0 : PEER_SETTLE_SECONDS_MIN;
        Thread.sleep((long) (1_000 * Math.max(settleSecondsMin, run.scaled(SETTLE_SECONDS))));
        push.row()
                .put("lines_per_s", lines / push.outcome().seconds())
                .put("server_cpu_s", run.serverSeconds(cpu))
                .print();

        for (int kind = 0; kind < rounds.getFirst().size(); kind++) {
            var queries = new ArrayList<PodLogs.LogQuery>();
            for (List<PodLogs.LogQuery> round : rounds) queries.add(round.get(kind));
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
        if (run.startsServers()) measureLowRate(run, tenant, logs);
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
                run.measure("50 lines a second", pushes, ClosedLoop.Plan.paced(1, count));
        Thread.sleep(Duration.ofSeconds(1)); // the interval of the last push
        double seconds = window.secondsSinceStart();
        window.row().put("cpu_percent", 100 * run.serverSeconds(cpu) / seconds);
        double gibPerSecond = (LocalServers.writtenMib() - writtenBefore) / 1024 / seconds;
        window.row()
                .put(
                        "written_gib_per_node_day",
                        gibPerSecond * Duration.ofDays(1).toSeconds() / run.settings().nodes())
                .print();
    }
}
