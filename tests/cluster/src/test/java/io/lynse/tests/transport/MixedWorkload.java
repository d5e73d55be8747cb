package io.lynse.tests.transport;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Six clients that each repeat one kind of request. None of them retries. */
final class MixedWorkload implements AutoCloseable {

    /** The cluster runs in the same process, so leave it CPU time on a small machine. */
    private static final long REQUEST_INTERVAL_NANOS = 50_000_000;

    private static final int ROWS = 16; // enough to reach every group
    private static final List<List<Integer>> VECTORS =
            IntStream.range(0, ROWS).mapToObj(i -> List.of(1, i)).toList();
    static final List<Integer> FIXED_IDS = IntStream.range(0, ROWS).boxed().toList();

    private final Api api;
    private final Map<String, Object> collection;
    private final Map<String, AtomicInteger> successCounts = new TreeMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients;
    private volatile boolean stopping;

    private interface Request {
        Map<String, ?> body(int iteration);
    }

    /**
     * Starts the clients.
     *
     * @param collection a collection with two dimensions
     */
    MixedWorkload(Api api, Map<String, Object> collection) {
        this.api = api;
        this.collection = collection;
        clients =
                List.of(
                        client("/search", _ -> Map.of("vector", List.of(1, 1), "k", 3)),
                        client("/score_search", _ -> Map.of("query", List.of(1, 1), "k", 3)),
                        client("/batch_search", _ -> Map.of("vectors", VECTORS, "k", 3)),
                        client(
                                "/add",
                                iteration ->
                                        Map.of(
                                                "ids",
                                                IntStream.range(0, ROWS)
                                                        .map(i -> (iteration + 1) * 1000 + i)
                                                        .boxed()
                                                        .toList(),
                                                "vectors",
                                                VECTORS)),
                        client("/upsert", _ -> Map.of("ids", FIXED_IDS, "vectors", VECTORS)),
                        client("/delete", _ -> Map.of("ids", FIXED_IDS)),
                        client("/restore", _ -> Map.of("ids", FIXED_IDS)));
        clients.forEach(Thread::start);
    }

    private Thread client(String path, Request request) {
        var count = new AtomicInteger();
        successCounts.put(path, count);
        return Thread.ofVirtual()
                .unstarted(() -> {
                    for (int iteration = 0; !stopping; iteration++) {
                        var body = new HashMap<String, Object>(collection);
                        body.putAll(request.body(iteration));
                        try {
                            ApiResponse response = api.post(path, body);
                            if (response.status() == 200) {
                                count.incrementAndGet();
                            } else {
                                failures.add(path + ": " + response);
                            }
                        } catch (IOException failure) {
                            failures.add(path + ": " + failure);
                        }
                        LockSupport.parkNanos(REQUEST_INTERVAL_NANOS);
                    }
                });
    }

    /** Returns the lowest success count of any kind of request. */
    int minSuccessCount() {
        return successCounts.values().stream().mapToInt(AtomicInteger::get).min().orElseThrow();
    }

    int addedRows() {
        return Objects.requireNonNull(successCounts.get("/add")).get() * ROWS;
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Stops the clients and waits for their last responses. */
    @Override
    public void close() {
        stopping = true;
        try {
            for (Thread client : clients) client.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
