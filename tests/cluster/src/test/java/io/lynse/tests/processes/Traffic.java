package io.lynse.tests.processes;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Writes and searches rows sequentially through a coordinator until it is closed. */
public final class Traffic implements AutoCloseable {

    /**
     * Short enough to detect any gap in service. More requests would take CPU from starting nodes.
     */
    private static final long PAUSE_NANOS = Duration.ofMillis(5).toNanos();

    private final Supplier<Api> api;
    private final Map<String, ?> collection;
    private final Thread thread;
    private volatile boolean stopping;
    private volatile int requests;
    private volatile Duration longest = Duration.ZERO;
    private volatile @Nullable Throwable failure;

    public Traffic(Node coordinator, Map<String, ?> collection) {
        this(coordinator::api, collection);
    }

    /**
     * Starts the traffic.
     *
     * @param api called for each request, so the target can change
     */
    public Traffic(Supplier<Api> api, Map<String, ?> collection) {
        this.api = api;
        this.collection = collection;
        thread = Thread.ofPlatform().name("traffic").start(this::run);
    }

    private void run() {
        try {
            for (int i = 0; !stopping; i++) {
                List<Number> vector = List.of(i, 1);
                timed("/upsert", Map.of("ids", List.of(i), "vectors", List.of(vector)));
                timed("/search", Map.of("vector", vector, "k", 1));
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException | RuntimeException | AssertionError failed) {
            failure = failed;
        }
    }

    private void timed(String path, Map<String, ?> body) throws IOException {
        long begun = System.nanoTime();
        api.get().call(path, RequestBodies.merge(collection, body));
        Duration took = Duration.ofNanos(System.nanoTime() - begun);
        if (took.compareTo(longest) > 0) longest = took;
        requests++;
    }

    public boolean isAlive() {
        return thread.isAlive();
    }

    public int requests() {
        return requests;
    }

    /** Returns the longest request latency. */
    public Duration longest() {
        return longest;
    }

    /**
     * Stops the traffic.
     *
     * @throws AssertionError if a request failed
     */
    @Override
    public void close() {
        stopping = true;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
        if (failure != null) {
            throw new AssertionError(
                    "after " + requests + " requests", Objects.requireNonNull(failure));
        }
    }
}
