package io.lynse.bench;

import io.lynse.engine.Engine;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs the data set's queries against an engine sequentially, concurrently and in batches. */
final class QueryLoad implements AutoCloseable {

    static final int K = 10;
    static final int BATCH = 32;

    /** The number of queries in one run. */
    static final int QUERIES = 300;

    /** Uses the beam width that a client sends by default. */
    static final Query.Options OPTIONS = new Query.Options(K, false, 10);

    private final Engine engine;
    private final Embeddings data;
    private final int clientCount = Runtime.getRuntime().availableProcessors();
    private final ExecutorService clients = Executors.newFixedThreadPool(clientCount);

    QueryLoad(Engine engine, Embeddings data) {
        this.engine = engine;
        this.data = data;
    }

    float[] query(int i) {
        return data.queries().row(i % data.queries().count());
    }

    void search(int i) {
        search(i, OPTIONS);
    }

    private void search(int i, Query.Options options) {
        if (engine.search(BenchNode.COLLECTION, new Query(query(i), options)).size() == 0) {
            throw new BenchFailedException("a search returned no hits");
        }
    }

    /**
     * Runs the queries sequentially and returns the queries per second.
     *
     * @param millis receives the latency of each query
     */
    double runSequentially(Samples millis) {
        return runSequentially(millis, OPTIONS);
    }

    double runSequentially(Samples millis, Query.Options options) {
        return QUERIES
                / seconds(() -> {
                    for (int i = 0; i < QUERIES; i++) {
                        int number = i;
                        millis.add(1e3 * seconds(() -> search(number, options)));
                    }
                });
    }

    /** Runs one sequential client per core and returns the total queries per second. */
    double runConcurrently() {
        return clientCount
                * QUERIES
                / seconds(() -> {
                    List<? extends Future<?>> running =
                            IntStream.range(0, clientCount)
                                    .mapToObj(client ->
                                            clients.submit(() ->
                                                    IntStream.range(0, QUERIES)
                                                            .forEach(i ->
                                                                    search(client * QUERIES + i))))
                                    .toList();
                    for (Future<?> client : running) await(client);
                });
    }

    /** Runs the queries in batches and returns the queries per second. */
    double runInBatches() {
        int count = Math.max(1, QUERIES / BATCH);
        return count * BATCH / seconds(() -> IntStream.range(0, count).forEach(this::batch));
    }

    /** Returns the mean recall over all queries, from 0 to 1. */
    double recall() {
        int count = data.queries().count();
        double sum = 0;
        for (int q = 0; q < count; q++) {
            Hits hits = engine.search(BenchNode.COLLECTION, new Query(query(q), OPTIONS));
            var ids = new long[hits.size()];
            for (int i = 0; i < ids.length; i++) ids[i] = hits.ids().intAt(i);
            sum += data.recall(q, ids);
        }
        return sum / count;
    }

    static double seconds(Runnable work) {
        long startNanos = System.nanoTime();
        work.run();
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @Override
    public void close() {
        clients.shutdown();
    }

    private void batch(int number) {
        var batch = new float[BATCH][];
        for (int i = 0; i < BATCH; i++) batch[i] = query(number * BATCH + i);
        List<Hits> hits = engine.batchSearch(BenchNode.COLLECTION, Vectors.of(batch), OPTIONS);
        if (hits.size() != BATCH) {
            throw new BenchFailedException("a batch returned " + hits.size() + " results");
        }
    }

    private static void await(Future<?> client) {
        try {
            client.get();
        } catch (ExecutionException failed) {
            throw new BenchFailedException("a search failed: " + failed.getCause(), failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new BenchFailedException("interrupted", interrupted);
        }
    }
}
