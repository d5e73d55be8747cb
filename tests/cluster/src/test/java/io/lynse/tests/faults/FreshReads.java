package io.lynse.tests.faults;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * One client adds rows with increasing ids, and one reader per node asks for the newest
 * acknowledged row, without read options. A read is stale if it does not find that row.
 */
final class FreshReads implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long INTERVAL_NANOS = Duration.ofMillis(15).toNanos();

    private final Map<String, ?> collection;
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> staleReads = new ConcurrentLinkedQueue<>();
    private final AtomicLong checkedReads = new AtomicLong();
    private final AtomicLong slowestWriteNanos = new AtomicLong();
    private volatile long acknowledgedId;
    private volatile Api writeTarget;
    private volatile @Nullable Node excused;
    private volatile boolean stopped;

    FreshReads(List<Node> nodes, Map<String, ?> collection) {
        this.collection = collection;
        writeTarget = nodes.getFirst().api().withTimeout(TIMEOUT);
        repeat(this::write);
        for (Node node : nodes) {
            Api api = node.api().withTimeout(TIMEOUT);
            repeat(() -> read(node, api));
        }
    }

    private void repeat(Runnable step) {
        threads.add(
                Thread.ofPlatform()
                        .start(() -> {
                            while (!stopped) {
                                step.run();
                                LockSupport.parkNanos(INTERVAL_NANOS);
                            }
                        }));
    }

    void writeThrough(Node node) {
        writeTarget = node.api().withTimeout(TIMEOUT);
    }

    /** Accepts stale reads through a node that may host a deposed primary, or through none. */
    void excuse(@Nullable Node node) {
        excused = node;
    }

    private void write() {
        long id = acknowledgedId + 1;
        Map<String, ?> row = Map.of("ids", List.of(id), "vectors", List.of(List.of(id, 1)));
        long startNanos = System.nanoTime();
        while (!stopped && !succeeds(RequestBodies.merge(collection, row))) {
            LockSupport.parkNanos(INTERVAL_NANOS);
        }
        if (stopped) return;
        slowestWriteNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
        acknowledgedId = id;
    }

    private boolean succeeds(Map<String, ?> upsert) {
        try {
            return writeTarget.post("/upsert", upsert).status() == 200;
        } catch (IOException noResponse) {
            return false;
        }
    }

    private void read(Node node, Api api) {
        long id = acknowledgedId;
        if (id == 0) return;
        boolean isExcused = node.equals(excused);
        ApiResponse response;
        try {
            response =
                    api.post("/read_by_only_id", RequestBodies.merge(collection, Map.of("id", id)));
        } catch (IOException noResponse) {
            return;
        }
        if (isExcused || response.headers().firstValue("X-Lynse-Unconfirmed").isPresent()) return;
        if (response.status() == 200) checkedReads.incrementAndGet();
        if (response.status() == 400) {
            staleReads.add("row " + id + " through " + node.name() + ": " + response.error());
        }
    }

    long acknowledgedWrites() {
        return acknowledgedId;
    }

    long checkedReads() {
        return checkedReads.get();
    }

    List<String> staleReads() {
        return List.copyOf(staleReads);
    }

    /** Returns the slowest write since the previous call, including its retries. */
    Duration takeSlowestWrite() {
        return Duration.ofNanos(slowestWriteNanos.getAndSet(0));
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) thread.join();
    }
}
