package io.lynse.engine.search;

import io.lynse.compute.ComputePool;
import io.lynse.compute.PooledWork;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.index.Metric;
import io.lynse.model.request.QueryControl;
import io.lynse.model.search.Hits;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets concurrent searches share one pass over the vectors that no index covers. Thread-safe.
 *
 * <p>Each request is queued in the {@link ComputePool} like any other task. The thread that starts
 * a request also takes the queued requests for the same vectors and metric. No request waits for
 * another to arrive, so passes are shared only while all threads are busy.
 *
 * <p>Each request keeps its own view, index, filter, k, threshold, deadline and memory account. If
 * a shared pass fails, each request is repeated alone, so that only the causing request fails.
 */
final class SharedScans {

    /** A pass for this many queries is compute-bound. More would only delay the first of them. */
    static final int QUERIES_MAX = 16;

    private final ComputePool pool;
    private final ExactSearch exact;

    SharedScans(ComputePool pool, ExactSearch exact) {
        this.pool = pool;
        this.exact = exact;
    }

    /** Runs a request on the pool and returns one result per query. */
    List<Hits> search(ViewSearch request) {
        var scan = new QueuedScan(request);
        pool.execute(scan);
        return pool.await(scan, scan.result, request.deadline());
    }

    private final class QueuedScan implements PooledWork {

        private final ViewSearch request;
        private final Object vectors;
        private final Metric metric;
        private final CompletableFuture<List<Hits>> result = new CompletableFuture<>();

        /** The requests of the pass that this task runs. */
        private volatile List<QueuedScan> served = List.of(this);

        QueuedScan(ViewSearch request) {
            this.request = request;
            this.vectors = request.largestVectors();
            this.metric = request.metric();
        }

        @Override
        public QueryControl query() {
            return request.deadline().control();
        }

        @Override
        public boolean isAbandoned() {
            return served.stream().allMatch(scan -> scan.request.deadline().passed());
        }

        @Override
        public Object batchKey() {
            return vectors;
        }

        @Override
        public void run() {
            var taken = new ArrayList<QueuedScan>(List.of(this));
            var retained = new ArrayList<QueuedScan>();
            try {
                takeCompatible(taken);
                served = List.copyOf(taken);
                for (QueuedScan scan : taken) {
                    if (scan.retain()) retained.add(scan);
                }
                runTogether(retained);
            } catch (RuntimeException | Error failure) {
                for (QueuedScan scan : taken) scan.result.completeExceptionally(failure);
            }
        }

        private void takeCompatible(List<QueuedScan> taken) {
            int queries = request.queries().size();
            for (Runnable task : pool.queued()) {
                if (queries >= QUERIES_MAX) return;
                if (task instanceof QueuedScan other
                        && other.vectors.equals(vectors)
                        && other.metric == metric
                        && pool.remove(other)) {
                    taken.add(other);
                    queries += other.request.queries().size();
                }
            }
        }

        /** Retains the view, or fails the request and returns false. */
        private boolean retain() {
            if (request.deadline().passed()) {
                result.completeExceptionally(Searcher.deadlineExceeded());
                return false;
            }
            if (!result.isDone() && request.view().retain()) return true;
            result.completeExceptionally(
                    new LynseException(
                            new LynseError.Unavailable(
                                    "the read was cancelled", Duration.ofSeconds(1))));
            return false;
        }

        /** Reads the hits, releases the view, and only then wakes the caller. */
        private void finish(ReadHits read) {
            try {
                List<Hits> hits;
                try (var _ = request.view()) {
                    if (result.isDone()) return; // The caller has stopped waiting.
                    hits = Searcher.hits(request, read.get());
                }
                result.complete(hits);
            } catch (IOException | RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        }
    }

    private interface ReadHits {
        List<List<TopRows.Hit>> get() throws IOException;
    }

    private void runTogether(List<QueuedScan> scans) {
        if (scans.size() < 2) {
            runSeparately(scans);
            return;
        }
        List<List<List<TopRows.Hit>>> found;
        try {
            found = exact.run(scans.stream().map(scan -> scan.request).toList());
        } catch (IOException | RuntimeException | Error failure) {
            runSeparately(scans); // The request that caused the failure reports it.
            return;
        }
        for (int i = 0; i < scans.size(); i++) {
            List<List<TopRows.Hit>> own = found.get(i);
            scans.get(i).finish(() -> own);
        }
    }

    private void runSeparately(List<QueuedScan> scans) {
        for (QueuedScan scan : scans) {
            scan.finish(() -> exact.run(List.of(scan.request)).getFirst());
        }
    }
}
