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
final class SixKinds implements AutoCloseable {

    /** The cluster runs in the same process, so leave it CPU time on a small machine. */
    private static final long PAUSE_NANOS = 50_000_000;

    private static final int ROWS = 16; // enough to reach every group
    private static final List<List<Integer>> VECTORS = IntStream.range(0, ROWS).mapToObj(i -> List.of(1, i)).toList();
    static final List<Integer> STANDING = IntStream.range(0, ROWS).boxed().toList();

    private final Api api;
    private final Map<String, Object> collection;
    private final Map<String, AtomicInteger> done = new TreeMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients;
    private volatile boolean over;

    private interface Request {
        Map<String, ?> body(int time);
    }

    /**
     * Starts the clients.
     *
     * @param collection a collection with two dimensions
     */
    SixKinds(Api api, Map<String, Object> collection) {
        this.api = api;
        this.collection = collection;
        clients = List.of(
                client("/search", _ -> Map.of("vector", List.of(1, 1), "k", 3)),
                client("/batch_search", _ -> Map.of("vectors", VECTORS, "k", 3)),
                client("/add", time -> Map.of("ids", IntStream.range(0, ROWS).map(i -> (time + 1) * 1000 + i).boxed().toList(), "vectors", VECTORS)),
                client("/upsert", _ -> Map.of("ids", STANDING, "vectors", VECTORS)),
                client("/delete", _ -> Map.of("ids", STANDING)),
                client("/restore", _ -> Map.of("ids", STANDING)));
        clients.forEach(Thread::start);
    }

    private Thread client(String path, Request request) {
        var count = new AtomicInteger();
        done.put(path, count);
        return Thread.ofVirtual().unstarted(() -> {
            for (int time = 0; !over; time++) {
                var body = new HashMap<String, Object>(collection);
                body.putAll(request.body(time));
                try {
                    ApiResponse answer = api.post(path, body);
                    if (answer.status() == 200) count.incrementAndGet();
                    else failures.add(path + ": " + answer);
                } catch (IOException broken) {
                    failures.add(path + ": " + broken);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        });
    }

    /** Returns the lowest success count of any kind of request. */
    int least() {
        return done.values().stream().mapToInt(AtomicInteger::get).min().orElseThrow();
    }

    int added() {
        return Objects.requireNonNull(done.get("/add")).get() * ROWS;
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Stops the clients and waits for their last responses. */
    @Override
    public void close() {
        over = true;
        try {
            for (Thread client : clients) client.join();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
