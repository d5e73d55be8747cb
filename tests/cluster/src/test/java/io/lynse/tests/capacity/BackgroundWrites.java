package io.lynse.tests.capacity;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Writes to each kind of content on its own thread, until it is closed. */
final class BackgroundWrites implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int WRITES_TO_AWAIT = 25;

    private record Writer(AtomicLong writes, CompletableFuture<Void> ended) {}

    private final CountDownLatch stop = new CountDownLatch(1);
    private final AtomicLong slowestNanos = new AtomicLong();
    private final List<Writer> writers;

    BackgroundWrites(List<Content.Growing> contents) {
        writers = contents.stream().map(this::start).toList();
    }

    private Writer start(Content.Growing content) {
        var writes = new AtomicLong();
        return new Writer(
                writes,
                CompletableFuture.runAsync(() -> run(content, writes), Thread::startVirtualThread));
    }

    private void run(Content.Growing content, AtomicLong writes) {
        var random = new Random(content.toString().hashCode());
        try {
            do {
                long start = System.nanoTime();
                content.write(random);
                slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
                writes.incrementAndGet();
            } while (!stop.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    /** Waits until further writes of each kind are acknowledged. Fails if a writer has failed. */
    void awaitProgress() {
        List<Long> before = writers.stream().map(writer -> writer.writes.get()).toList();
        for (int i = 0; i < writers.size(); i++) {
            Writer writer = writers.get(i);
            long goal = before.get(i) + WRITES_TO_AWAIT;
            await("acknowledged writes")
                    .atMost(TIMEOUT)
                    .until(() -> writer.writes.get() >= goal || writer.ended.isDone());
            writer.ended.getNow(null);
        }
    }

    /** Returns the duration of the slowest write since the last call, with its retries. */
    Duration takeSlowest() {
        return Duration.ofNanos(slowestNanos.getAndSet(0));
    }

    @Override
    public void close() {
        stop.countDown();
        for (Writer writer : writers) writer.ended.join();
    }
}
