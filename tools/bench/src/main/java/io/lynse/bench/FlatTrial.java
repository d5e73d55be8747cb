package io.lynse.bench;

import io.lynse.bench.baseline.MemoryRead;
import io.lynse.bench.baseline.StockFlat;
import io.lynse.engine.Engine;
import io.lynse.error.IoErrors;

import java.io.IOException;

/**
 * Measures exact search against its baselines. Every round runs all measurements, so that other
 * load on the machine affects them equally. Ratios are computed within a round, and the reported
 * values are medians over the rounds.
 */
final class FlatTrial {

    private static final int STOCK_QUERIES = 60;
    private static final int PASSES = 60;
    private static final int COLD_SAMPLES = 20;
    private static final long LARGE_BYTES = 256L << 20; // larger than any CPU cache

    private final Engine engine;
    private final QueryLoad load;
    private final StockFlat stock;
    private final int cores = Runtime.getRuntime().availableProcessors();

    private final Samples memory = new Samples();
    private final Samples memoryAll = new Samples();
    private final Samples cached = new Samples();
    private final Samples cold = new Samples();
    private final Samples coldShare = new Samples();
    private final Samples stockMillis = new Samples();
    private final Samples stockQps = new Samples();
    private final Samples millis = new Samples();
    private final Samples qps = new Samples();
    private final Samples allQps = new Samples();
    private final Samples batchQps = new Samples();
    private final Samples readShare = new Samples();
    private final Samples speedup = new Samples();

    FlatTrial(Engine engine, QueryLoad load, StockFlat stock) {
        this.engine = engine;
        this.load = load;
        this.stock = stock;
    }

    void run(int rounds, BenchResults results) throws InterruptedException {
        results.put(BenchFigure.FLAT_COPY_READY_S, awaitQuantization());
        long bytes = engine.scanCost(BenchNode.COLLECTION).bytes();
        try (var large = new MemoryRead(LARGE_BYTES);
                var scanSized = new MemoryRead(bytes)) {
            // The first round is a warm-up.
            for (int round = -1; round < rounds; round++) {
                round(large, scanSized, bytes, round >= 0);
            }
        }
        results.put(BenchFigure.MEMORY_READ_GB_S, memory.median());
        results.put(BenchFigure.MEMORY_READ_ALL_GB_S, memoryAll.median());
        results.put(BenchFigure.CACHED_READ_GB_S, cached.median());
        results.put(BenchFigure.FLAT_SCAN_MB, bytes / 1e6);
        results.put(BenchFigure.FLAT_READ_GB_S, qps.median() * bytes / 1e9);
        results.put(BenchFigure.FLAT_READ_SHARE, readShare.median());
        results.put(BenchFigure.FLAT_COLD_READ_GB_S, cold.median());
        results.put(BenchFigure.FLAT_COLD_READ_SHARE, coldShare.median());
        results.put(BenchFigure.FLAT_P50_MS, millis.median());
        results.put(BenchFigure.FLAT_P99_MS, millis.percentile(99));
        results.put(BenchFigure.FLAT_QPS, qps.median());
        results.put(BenchFigure.FLAT_ALL_QPS, allQps.median());
        results.put(BenchFigure.FLAT_BATCH_QPS, batchQps.median());
        results.put(BenchFigure.FLAT_RECALL_AT_10, load.recall());
        results.put(BenchFigure.LUCENE_FLAT_P50_MS, stockMillis.median());
        results.put(BenchFigure.LUCENE_FLAT_QPS, stockQps.median());
        results.put(BenchFigure.FLAT_SPEEDUP, speedup.median());
    }

    /**
     * Returns the seconds until the quantized vectors are ready. The first search triggers their
     * creation.
     */
    private double awaitQuantization() throws InterruptedException {
        long startNanos = System.nanoTime();
        while (engine.scanCost(BenchNode.COLLECTION).waiting() > 0) Thread.sleep(5);
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void round(MemoryRead large, MemoryRead scanSized, long bytes, boolean recordSamples) {
        var plain = new Samples();
        var scan = new Samples();
        for (int i = 0; i < COLD_SAMPLES; i++) {
            int number = i;
            // The large plain read evicts everything that the following search reads from the CPU
            // caches.
            plain.add(large.bytes() / 1e9 / QueryLoad.seconds(large::pass));
            scan.add(bytes / 1e9 / QueryLoad.seconds(() -> load.search(number)));
        }
        double all =
                COLD_SAMPLES
                        * large.bytes()
                        / 1e9
                        / QueryLoad.seconds(() -> large.passes(COLD_SAMPLES, cores));
        double cachedRate =
                PASSES
                        * scanSized.bytes()
                        / 1e9
                        / QueryLoad.seconds(() -> scanSized.passes(PASSES, 1));
        var stockTimes = new Samples();
        double stockRate =
                STOCK_QUERIES
                        / QueryLoad.seconds(() -> {
                            for (int i = 0; i < STOCK_QUERIES; i++) {
                                int number = i;
                                stockTimes.add(1e3 * QueryLoad.seconds(() -> stockSearch(number)));
                            }
                        });
        var times = new Samples();
        double rate = load.runSequentially(times);
        double concurrentQps = load.runConcurrently();
        double batched = load.runInBatches();
        if (!recordSamples) return;
        memory.add(plain.median());
        memoryAll.add(all);
        cached.add(cachedRate);
        cold.add(scan.median());
        coldShare.add(scan.median() / plain.median());
        stockMillis.add(stockTimes.median());
        stockQps.add(stockRate);
        millis.addAll(times);
        qps.add(rate);
        allQps.add(concurrentQps);
        batchQps.add(batched);
        readShare.add(rate * bytes / 1e9 / plain.median());
        speedup.add(rate / stockRate);
    }

    private void stockSearch(int i) {
        try {
            if (stock.search(load.query(i), QueryLoad.K).length == 0) {
                throw new BenchFailedException("a search returned no hits");
            }
        } catch (IOException failure) {
            throw new BenchFailedException(
                    "Lucene's search failed: " + IoErrors.describe(failure), failure);
        }
    }
}
