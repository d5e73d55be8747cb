package io.lynse.tests.costs;

import static org.awaitility.Awaitility.await;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * One client that upserts rows, one request after the other, and records how long each write takes.
 * It repeats a request after a 503, a 504 or a lost connection, and that time counts as part of the
 * write. Any other error fails the benchmark.
 */
final class TimedWrites implements AutoCloseable {

    private static final Duration RETRY_BACKOFF = Duration.ofMillis(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** One acknowledged write, with times from {@link System#nanoTime}. */
    private record Write(long start, long end) {}

    private final RowLoader rows;
    private final int rowsPerWrite;
    private final int idCount;
    private final Duration interval;
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final AtomicInteger retries = new AtomicInteger();
    private final Thread thread;
    private volatile boolean stopped;
    private volatile @Nullable AssertionError failure;

    /**
     * Starts writing.
     *
     * @param idCount the writes use ids below this number
     * @param interval the pause between two writes
     */
    TimedWrites(RowLoader rows, int rowsPerWrite, int idCount, Duration interval) {
        this.rows = rows;
        this.rowsPerWrite = rowsPerWrite;
        this.idCount = idCount;
        this.interval = interval;
        thread = Thread.ofPlatform().name("timed-writes").start(this::run);
    }

    private void run() {
        var random = new Random(17);
        try {
            while (!stopped) {
                int first = random.nextInt(idCount - rowsPerWrite + 1);
                Map<String, ?> body =
                        Map.of(
                                "ids",
                                IntStream.range(first, first + rowsPerWrite).boxed().toList(),
                                "vectors",
                                Collections.nCopies(rowsPerWrite, RowLoader.vector(random)));
                long start = System.nanoTime();
                while (!tryWrite(body)) {
                    if (stopped) return;
                    retries.incrementAndGet();
                    LockSupport.parkNanos(RETRY_BACKOFF.toNanos());
                }
                writes.add(new Write(start, System.nanoTime()));
                LockSupport.parkNanos(interval.toNanos());
            }
        } catch (AssertionError rejected) {
            failure = rejected;
        }
    }

    private boolean tryWrite(Map<String, ?> body) {
        try {
            var response = rows.post("/upsert", body);
            if (response.status() == 200) return true;
            if (response.status() == 503 || response.status() == 504) return false;
            throw new AssertionError("a write was rejected: " + response);
        } catch (IOException lost) {
            return false;
        }
    }

    /**
     * Returns the durations, in ascending milliseconds, of the writes that overlap a period. Waits
     * until the last of them is acknowledged.
     */
    List<Double> millisBetween(long startNanos, long endNanos) {
        await().atMost(TIMEOUT)
                .until(() ->
                        failure != null
                                || writes.stream().anyMatch(write -> write.end() - endNanos > 0));
        throwIfFailed();
        return writes.stream()
                .filter(write -> write.end() - startNanos >= 0 && write.start() - endNanos <= 0)
                .map(write -> (write.end() - write.start()) / 1e6)
                .sorted()
                .toList();
    }

    /** Returns the number of requests that had to be repeated. */
    int retries() {
        return retries.get();
    }

    /** Returns a percentile of ascending values, by the nearest rank. */
    static double percentile(List<Double> ascending, int percent) {
        return ascending.get(Math.ceilDiv(ascending.size() * percent, 100) - 1);
    }

    private void throwIfFailed() {
        AssertionError rejected = failure;
        if (rejected != null) throw new AssertionError(rejected.getMessage(), rejected);
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
        throwIfFailed();
    }
}
