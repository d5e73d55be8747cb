package io.lynse.bench.cluster;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Loads the data set into an empty collection, once per round. */
final class IngestStep {

    private static final long BATCH_COMPONENTS_MAX = 8 << 20;

    /** A larger load is encoded while it is sent, which bounds the memory of the generator. */
    private static final long PREPARED_BYTES_MAX = 1 << 30;

    @Option(
            names = "--ingest-format",
            paramLabel = "FORMAT",
            description = "binary (default) or json")
    private BodyFormat format = BodyFormat.BINARY;

    @Option(
            names = "--batch",
            paramLabel = "N",
            description = "rows per request, default ${DEFAULT-VALUE}")
    private int batchRows = 1_000;

    @Option(
            names = "--ingest-connections",
            paramLabel = "N",
            description = "concurrent writes, default ${DEFAULT-VALUE}")
    private int connections = 1;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "number of loads, each into an empty collection, default ${DEFAULT-VALUE}")
    private int rounds = 1;

    @Option(names = "--fields", description = "send each row's fields from base.meta.jsonl.gz")
    private boolean fields;

    void validate() {
        FlagRange.require("--batch", batchRows, 1, 100_000);
        FlagRange.require("--ingest-connections", connections, 1, 1_024);
        FlagRange.require("--rounds", rounds, 1, 1_000);
    }

    /**
     * Reports every round, then the first round and the median of the others.
     *
     * @throws IOException if a write fails, because the collection is then incomplete
     */
    void run(
            LoadTarget target,
            RemoteCollection collection,
            ScaledDataSet data,
            List<Long> serverPids,
            Consumer<StepResult> report)
            throws IOException, InterruptedException {
        if ((long) Math.min(batchRows, data.rows()) * data.dimension() > BATCH_COMPONENTS_MAX) {
            throw new IOException(
                    "--batch must be at most "
                            + BATCH_COMPONENTS_MAX / data.dimension()
                            + " for this data set");
        }
        collection.recreate();
        String route = format == BodyFormat.JSON ? "/add" : collection.binaryWriteRoute();
        List<String> rowFields = fields ? data.fields() : List.of();
        int batches = Math.ceilDiv(data.rows(), batchRows);
        LoadRun.Requests encoder =
                batch -> collection.write(format, route, batch * batchRows, batchRows, rowFields);
        boolean prepared = (long) encoder.get(0).remaining() * batches <= PREPARED_BYTES_MAX;
        LoadRun.Requests requests = prepared ? prepare(encoder, batches) : encoder;
        var rates = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            if (round > 0) collection.recreate();
            var cpu = new CpuMeter(serverPids);
            LoadRun.Outcome outcome =
                    LoadRun.run(
                            target, requests, batches, connections, LoadRun.Schedule.once(batches));
            if (outcome.errors() > 0) {
                throw new IOException(
                        outcome.errors()
                                + " of "
                                + batches
                                + " writes failed. First error: "
                                + outcome.firstError());
            }
            rates[round] = data.rows() / outcome.seconds();
            StepResult result =
                    new StepResult("ingest")
                            .put("round", round + 1)
                            .put("rows_per_s", rates[round], 0)
                            .putOutcome(outcome)
                            .putCpu(cpu, outcome.seconds(), data.rows());
            long commitNanos = System.nanoTime();
            collection.commit();
            report.accept(result.put("commit_s", (System.nanoTime() - commitNanos) / 1e9, 2));
        }
        StepResult summary =
                new StepResult("ingest_summary")
                        .put("route", route)
                        .put("batch", batchRows)
                        .put("connections", connections)
                        .put("fields", fields)
                        .put("prepared", prepared)
                        .put("first_rows_per_s", rates[0], 0);
        if (rounds > 1) {
            Arrays.sort(rates, 1, rounds);
            summary.put("warm_rows_per_s", (rates[rounds / 2] + rates[(rounds + 1) / 2]) / 2, 0);
        }
        report.accept(summary);
    }

    private static LoadRun.Requests prepare(LoadRun.Requests encoder, int count)
            throws IOException {
        var requests = new ArrayList<ByteBuffer>();
        for (int i = 0; i < count; i++) requests.add(LoadTarget.toDirect(encoder.get(i)));
        return requests::get;
    }
}
