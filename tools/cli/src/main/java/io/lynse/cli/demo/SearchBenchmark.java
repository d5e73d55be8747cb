package io.lynse.cli.demo;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.cli.dataset.Queries;
import io.lynse.cli.dataset.Recall;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Runs all queries of a dataset in three passes. The first measures recall and warms up the
 * services. The second measures latency on one connection. The third measures throughput on several
 * connections.
 */
final class SearchBenchmark {

    static final int K = 10;
    static final int CONNECTIONS = 8;

    /**
     * Recall from 0 to 1, median latency on one connection, and searches per second on {@link
     * #CONNECTIONS} connections.
     */
    record Result(double recall, double p50Millis, double qps) {}

    private final LynseClient client;
    private final Target target;
    private final Queries queries;

    SearchBenchmark(LynseClient client, Target target, Queries queries) {
        this.client = client;
        this.target = target;
        this.queries = queries;
    }

    Result run() throws InterruptedException {
        List<long[]> found = IntStream.range(0, queries.count()).mapToObj(this::search).toList();
        double p50Millis = medianNanos() / 1e6;
        return new Result(Recall.at(K, found, queries), p50Millis, searchesPerSecond());
    }

    private long[] search(int query) {
        return client.searchIds(target, queries.dim(), queries.vector(query), K);
    }

    private long medianNanos() {
        long[] nanos = new long[queries.count()];
        for (int query = 0; query < nanos.length; query++) {
            long start = System.nanoTime();
            search(query);
            nanos[query] = System.nanoTime() - start;
        }
        return median(nanos);
    }

    private double searchesPerSecond() throws InterruptedException {
        var next = new AtomicInteger();
        long start = System.nanoTime();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<? extends Future<?>> connections =
                    IntStream.range(0, CONNECTIONS)
                            .mapToObj(i ->
                                    threads.submit(() -> {
                                        for (int query = next.getAndIncrement();
                                                query < queries.count();
                                                query = next.getAndIncrement()) {
                                            search(query);
                                        }
                                    }))
                            .toList();
            for (Future<?> connection : connections) connection.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) throw cause;
            throw new IllegalStateException(failed);
        }
        return queries.count() * 1e9 / (System.nanoTime() - start);
    }

    /** Returns the lower median of a non-empty array. */
    static long median(long[] nanos) {
        long[] sorted = nanos.clone();
        Arrays.sort(sorted);
        return sorted[(sorted.length - 1) / 2];
    }
}
