package io.lynse.tests.faults;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** One connection that asks one thing after another of one shard group, and notes when it was answered. */
final class AvailabilityProbe implements AutoCloseable {

    private static final long PAUSE_NANOS = 5_000_000;

    record Request(String path, Map<String, ?> body) {}

    private final Api door;
    private final Supplier<Request> next;
    private final Thread thread;
    private final List<Long> answers = new ArrayList<>(); // nanoTime; guarded by itself
    private final List<String> failures = new ArrayList<>(); // guarded by answers
    private long longestNanos; // guarded by answers
    private volatile boolean enough;

    AvailabilityProbe(Api door, Supplier<Request> next) {
        this.door = door;
        this.next = next;
        this.thread = Thread.ofPlatform().name("client").start(this::run);
    }

    private void run() {
        while (!enough) {
            Request request = next.get();
            long asked = System.nanoTime();
            String failure = ask(request);
            long now = System.nanoTime();
            synchronized (answers) {
                longestNanos = Math.max(longestNanos, now - asked);
                if (failure.isEmpty()) answers.add(now);
                else failures.add(failure);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private String ask(Request request) {
        try {
            ApiResponse answer = door.post(request.path(), request.body());
            return answer.status() == 200 ? "" : answer.toString();
        } catch (IOException none) {
            return none.toString();
        }
    }

    /** Requests answered so far. */
    int answered() {
        synchronized (answers) {
            return answers.size();
        }
    }

    /** Those that failed. */
    List<String> failures() {
        synchronized (answers) {
            return List.copyOf(failures);
        }
    }

    /** The longest time from one answer to the next, and at the end from the last one until {@code until}; seconds. */
    double gap(long since, long until) {
        synchronized (answers) {
            long gap = 0;
            long last = since;
            for (long answer : answers) {
                if (answer < since) continue;
                gap = Math.max(gap, answer - last);
                last = answer;
            }
            return Math.max(gap, until - last) / 1e9;
        }
    }

    /** Seconds. */
    double longest() {
        synchronized (answers) {
            return longestNanos / 1e9;
        }
    }

    @Override
    public void close() {
        enough = true;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }
}
