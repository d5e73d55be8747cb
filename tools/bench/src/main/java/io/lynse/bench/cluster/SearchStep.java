package io.lynse.bench.cluster;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Measures searches for every combination of filter, {@code nprobe} and connection count. */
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
            names = "--filter",
            paramLabel = "FIELD=VALUE",
            description =
                    "repeat the measurements with this filter, on rows loaded with --fields;"
                            + " repeatable")
    private List<String> filters = List.of();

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

    @Option(
            names = "--qdrant-url",
            paramLabel = "URL",
            description = "repeat each measurement on the server's Qdrant-compatible REST port")
    private @Nullable URI qdrantUrl;

    /** The same searches in one API. */
    private record Load(
            String format, LoadTarget target, List<ByteBuffer> requests, HitReader hits) {}

    private interface HitReader {
        long[] ids(byte[] response) throws IOException;
    }

    void validate() {
        filters.forEach(FieldFilter::parse);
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
        long errors =
                measure(
                        target,
                        collection,
                        null,
                        data.groundTruth(k, recallQueries),
                        serverPids,
                        report);
        for (String text : filters) {
            var filter = FieldFilter.parse(text);
            IntPredicate selected = filter.matches(data);
            int rows = (int) IntStream.range(0, data.rows()).filter(selected).count();
            int[][] truth =
                    ExactNeighbors.compute(
                            data,
                            Math.min(recallQueries, data.queries()),
                            Math.min(k, rows),
                            selected);
            errors +=
                    measure(
                            target,
                            collection,
                            filter,
                            truth,
                            serverPids,
                            result ->
                                    report.accept(
                                            result.put("filter", text).put("matching_rows", rows)));
        }
        return errors;
    }

    /** Returns the load of the first measurement, and the first search of the first filter. */
    RestartStep.Searches restartLoad(RemoteCollection collection) throws IOException {
        int nprobe = nprobes.getFirst();
        ByteBuffer filtered =
                filters.isEmpty()
                        ? null
                        : collection
                                .searches(format, k, nprobe, FieldFilter.parse(filters.getFirst()))
                                .getFirst();
        return new RestartStep.Searches(
                collection.searches(format, k, nprobe, null),
                filtered,
                connectionCounts.getFirst(),
                warmUpSeconds,
                seconds);
    }

    private long measure(
            LoadTarget target,
            RemoteCollection collection,
            @Nullable FieldFilter filter,
            int[][] truth,
            List<Long> serverPids,
            Consumer<StepResult> report)
            throws IOException, InterruptedException {
        long errors = 0;
        boolean warm = warmUpSeconds == 0;
        for (int nprobe : nprobes) {
            List<Load> loads = loads(target, collection, nprobe, filter);
            for (int connections : connectionCounts) {
                if (!warm) {
                    for (Load load : loads) warmUp(load.target(), load.requests(), connections);
                }
                warm = true;
                for (Load load : loads) {
                    var cpu = new CpuMeter(serverPids);
                    LoadRun.Outcome outcome =
                            LoadRun.run(
                                    load.target(),
                                    load.requests(),
                                    connections,
                                    LoadRun.Schedule.timed(
                                            seconds, Objects.requireNonNullElse(rate, 0.0)));
                    StepResult result =
                            new StepResult("search")
                                    .put("format", load.format())
                                    .put("k", k)
                                    .put("nprobe", nprobe)
                                    .put("connections", connections);
                    if (rate != null) result.put("rate", rate).put("unsent", outcome.unsent());
                    result.put("qps", outcome.succeeded() / outcome.seconds(), 0)
                            .putOutcome(outcome)
                            .putCpu(cpu, outcome.seconds(), outcome.succeeded());
                    putRecall(result, load.hits(), outcome, truth);
                    report.accept(result);
                    errors += outcome.errors();
                }
            }
        }
        return errors;
    }

    private List<Load> loads(
            LoadTarget target,
            RemoteCollection collection,
            int nprobe,
            @Nullable FieldFilter filter)
            throws IOException {
        var own =
                new Load(
                        format.toString(),
                        target,
                        collection.searches(format, k, nprobe, filter),
                        response -> RemoteCollection.hits(format, response));
        if (qdrantUrl == null) return List.of(own);
        try {
            LoadTarget qdrant = target.at(qdrantUrl);
            return List.of(
                    own,
                    new Load(
                            "qdrant",
                            qdrant,
                            collection.qdrantSearches(qdrant, k, nprobe, filter),
                            RemoteCollection::qdrantHits));
        } catch (IllegalArgumentException invalid) {
            throw new IOException(
                    "--qdrant-url must have the form http://HOST[:PORT][/PATH]", invalid);
        }
    }

    private void warmUp(LoadTarget target, List<ByteBuffer> requests, int connections)
            throws IOException, InterruptedException {
        LoadRun.Outcome first = LoadRun.run(target, requests, 1, LoadRun.Schedule.once(1));
        if (first.errors() > 0)
            throw new IOException("the first search failed: " + first.firstError());
        LoadRun.run(target, requests, connections, LoadRun.Schedule.timed(warmUpSeconds, 0));
    }

    /** Computes recall from the responses of the timed run. A missing hit counts as a wrong one. */
    private static void putRecall(
            StepResult result, HitReader reader, LoadRun.Outcome outcome, int[][] truth)
            throws IOException {
        int queries = 0;
        long found = 0;
        for (int query = 0; query < truth.length; query++) {
            byte[] response = outcome.responses().get(query);
            if (response == null) continue;
            long[] hits = reader.ids(response);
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
