package io.lynse.tests.costs;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Upserts single rows at a fixed rate, even if some responses are slow. Any error fails the test.
 */
final class SteadyWrites implements AutoCloseable {

    // The rate drops only if this many requests are waiting.
    private static final int CONNECTIONS = 8;
    private static final int STORED_ROWS = 1_000;

    private final RowLoader rows;
    private final int perSecond;
    private final List<Thread> threads = new ArrayList<>();
    // Completion times, from System.nanoTime.
    private final ConcurrentSkipListSet<Long> completed = new ConcurrentSkipListSet<>();
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    /** Starts writing. */
    SteadyWrites(RowLoader rows, int perSecond) {
        this.rows = rows;
        this.perSecond = perSecond;
        IntStream.range(0, CONNECTIONS)
                .forEach(number ->
                        threads.add(
                                Thread.ofPlatform()
                                        .name("steady-" + number)
                                        .start(() -> run(number))));
    }

    private void run(int number) {
        var random = new Random(number);
        long startNanos =
                System.nanoTime()
                        + Duration.ofSeconds(1).dividedBy(perSecond).multipliedBy(number).toNanos();
        long step = Duration.ofSeconds(1).multipliedBy(CONNECTIONS).dividedBy(perSecond).toNanos();
        for (long due = startNanos; !stopped; due += step) {
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            write(random);
        }
    }

    private void write(Random random) {
        try {
            rows.post(
                            "/upsert",
                            Map.of(
                                    "ids",
                                    List.of(random.nextInt(STORED_ROWS)),
                                    "vectors",
                                    List.of(RowLoader.vector(random))))
                    .orFail("upsert");
            completed.add(System.nanoTime());
        } catch (IOException | AssertionError failed) {
            failures.add(failed.toString());
        }
    }

    /** Waits until the target rate is reached. Cold code is too slow at first. */
    void awaitSteady() {
        await().atMost(Duration.ofMinutes(5))
                .until(() -> {
                    long before = System.nanoTime() - Duration.ofSeconds(2).toNanos();
                    return completed.tailSet(before).size() >= 2 * perSecond * 0.95;
                });
    }

    /**
     * Returns the fraction of the writes scheduled since {@code startNanos} that have completed.
     */
    double ratioSince(long startNanos) {
        return completed.tailSet(startNanos).size()
                / ((System.nanoTime() - startNanos) / 1e9 * perSecond);
    }

    @Override
    public void close() {
        stopped = true;
        try {
            for (Thread thread : threads) thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    failures.size() + " writes failed; the first: " + failures.peek());
        }
    }
}
