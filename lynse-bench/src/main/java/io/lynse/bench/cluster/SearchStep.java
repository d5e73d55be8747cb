package io.lynse.bench.cluster;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Measures searches for every combination of {@code nprobe} and connection count. */
final class SearchStep {

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "format of searches: json (default) or binary")
    private BodyFormat format = BodyFormat.JSON;

    @Option(
            names = "-k",
            paramLabel = "N",
            description = "hits per search, default ${DEFAULT-VALUE}")
    private int k = 10;

    @Option(
            names = "--nprobe",
            paramLabel = "N",
            split = ",",
            description =
                    "beam widths or partition counts to measure; default 0, the index's default")
    private List<Integer> nprobes = List.of(0);

    @Option(
            names = "--connections",
            paramLabel = "N",
            split = ",",
            description = "connection counts to measure, default 8")
    private List<Integer> connectionCounts = List.of(8);

    @Option(
            names = "--rate",
            paramLabel = "QPS",
            description = "open loop at this rate; default: closed loop")
    private @Nullable Double rate;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "duration of each measurement, default 10")
    private double seconds = 10;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description =
                    "seconds of closed-loop searches before the first measurement, default 10")
    private double warmUpSeconds = 10;

    @Option(
            names = "--recall-queries",
            paramLabel = "N",
            description =
                    "queries to compute ground truth for if the stored one does not apply, default"
                            + " ${DEFAULT-VALUE}")
    private int recallQueries = 200;

    void validate() {
        FlagRange.require("-k", k, 1, 10_000);
        nprobes.forEach(nprobe -> FlagRange.require("--nprobe", nprobe, 0, 1_000_000));
        connectionCounts.forEach(count -> FlagRange.require("--connections", count, 1, 1_024));
        if (nprobes.isEmpty() || connectionCounts.isEmpty()) {
            throw new IllegalArgumentException(
                    "--nprobe and --connections need at least one value");
        }
        if (rate != null) FlagRange.require("--rate", rate, 1, 1_000_000);
        FlagRange.require("--seconds", seconds, 0.1, 86_400);
        FlagRange.require("--warm-up", warmUpSeconds, 0, 86_400);
        FlagRange.require("--recall-queries", recallQueries, 0, 1_000);
    }

    /** Reports each measurement and returns the total number of failed searches. */
    long run(
            LoadTarget target,
            RemoteCollection collection,
            ScaledDataSet data,
            List<Long> serverPids,
            Consumer<StepResult> report)
            throws IOException, InterruptedException {
        int[][] truth = data.groundTruth(k, recallQueries);
        long errors = 0;
        boolean warm = warmUpSeconds == 0;
        for (int nprobe : nprobes) {
            List<ByteBuffer> requests = collection.searches(format, k, nprobe);
            for (int connections : connectionCounts) {
                if (!warm) warmUp(target, requests, connections);
                warm = true;
                var cpu = new CpuMeter(serverPids);
                LoadRun.Outcome outcome =
                        LoadRun.run(
                                target,
                                requests,
                                connections,
                                LoadRun.Schedule.timed(
                                        seconds, Objects.requireNonNullElse(rate, 0.0)));
                StepResult result =
                        new StepResult("search")
                                .put("format", format.toString())
                                .put("k", k)
                                .put("nprobe", nprobe)
                                .put("connections", connections);
                if (rate != null) result.put("rate", rate).put("unsent", outcome.unsent());
                result.put("qps", outcome.succeeded() / outcome.seconds(), 0)
                        .putOutcome(outcome)
                        .putCpu(cpu, outcome.seconds(), outcome.succeeded());
                putRecall(result, outcome, truth);
                report.accept(result);
                errors += outcome.errors();
            }
        }
        return errors;
    }

    private void warmUp(LoadTarget target, List<ByteBuffer> requests, int connections)
            throws IOException, InterruptedException {
        LoadRun.Outcome first = LoadRun.run(target, requests, 1, LoadRun.Schedule.once(1));
        if (first.errors() > 0)
            throw new IOException("the first search failed: " + first.firstError());
        LoadRun.run(target, requests, connections, LoadRun.Schedule.timed(warmUpSeconds, 0));
    }

    /** Computes recall from the responses of the timed run. A missing hit counts as a wrong one. */
    private void putRecall(StepResult result, LoadRun.Outcome outcome, int[][] truth)
            throws IOException {
        int queries = 0;
        long found = 0;
        for (int query = 0; query < truth.length; query++) {
            byte[] response = outcome.responses().get(query);
            if (response == null) continue;
            long[] hits = RemoteCollection.hits(format, response);
            Arrays.sort(hits);
            for (int id : truth[query]) {
                if (Arrays.binarySearch(hits, id) >= 0) found++;
            }
            queries++;
        }
        if (queries > 0) result.put("recall", (double) found / queries / truth[0].length, 4);
        result.put("recall_queries", queries);
    }
}
