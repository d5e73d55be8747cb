package io.lynse.bench;

import io.lynse.shard.entry.EncodedEntry;

import java.util.List;

/** Measures single writes, upserts of stored rows and deletes on a fully loaded engine. */
final class ChangeTrial {

    private static final int WARM_UP = 200;
    private static final int SINGLE_WRITES = 500;
    // Lucene deletes and the merges that follow them are not compiled yet.
    private static final int UPSERT_WARM_UPS = 3;

    private final BenchNode node;
    private final BenchRequests requests;
    private final int rows;
    private final ThreadCpu cpu;

    ChangeTrial(BenchNode node, BenchRequests requests, int rows, ThreadCpu cpu) {
        this.node = node;
        this.requests = requests;
        this.rows = rows;
        this.cpu = cpu;
    }

    void run(BenchResults results) {
        var millis = new Samples();
        List<EncodedEntry> single = requests.single(WARM_UP + SINGLE_WRITES);
        single.subList(0, WARM_UP).forEach(node::apply);
        for (EncodedEntry entry : single.subList(WARM_UP, single.size())) {
            long startNanos = System.nanoTime();
            node.apply(entry);
            millis.add((System.nanoTime() - startNanos) / 1e6);
        }
        results.put(BenchFigure.WRITE_P50_MS, millis.median());
        results.put(BenchFigure.WRITE_P99_MS, millis.percentile(99));
        for (int i = 0; i < UPSERT_WARM_UPS; i++) apply(requests.upsertAll());
        Rates upserts = apply(requests.upsertAll());
        results.put(BenchFigure.UPSERT_ROWS_PER_S, upserts.perSecond);
        results.put(BenchFigure.UPSERT_ROWS_PER_CPU_S, upserts.perCpuSecond);
        Rates deletes = apply(requests.deleteAll());
        results.put(BenchFigure.DELETE_ROWS_PER_S, deletes.perSecond);
        results.put(BenchFigure.DELETE_ROWS_PER_CPU_S, deletes.perCpuSecond);
    }

    private record Rates(double perSecond, double perCpuSecond) {}

    /**
     * Measures the wall time until the last acknowledgement, and the CPU time until all flushes,
     * fsyncs and merges are complete.
     */
    private Rates apply(List<EncodedEntry> entries) {
        StageCpu before = cpu.read();
        long startNanos = System.nanoTime();
        node.applyAll(entries);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        node.engine().checkpoint();
        cpu.awaitMerges();
        return new Rates(rows / seconds, rows * 1e9 / cpu.read().since(before).productNanos());
    }
}
