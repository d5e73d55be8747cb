package io.lynse.tests.faults;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Sends requests sequentially over one connection and records when each one succeeds. */
final class AvailabilityProbe implements AutoCloseable {

    private static final long PAUSE_NANOS = 5_000_000;

    record Request(String path, Map<String, ?> body) {}

    private final Api door;
    private final Supplier<Request> next;
    private final Thread thread;
    private final List<Long> answers = new ArrayList<>(); // completion times, from System.nanoTime; guarded by itself
    private final List<String> failures = new ArrayList<>(); // guarded by successes
    private long longestNanos; // guarded by successes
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

    /** Returns the number of successful requests so far. */
    int answered() {
        synchronized (answers) {
            return answers.size();
        }
    }

    /** Returns a description of each failed request. */
    List<String> failures() {
        synchronized (answers) {
            return List.copyOf(failures);
        }
    }

    /** Returns the longest time without a successful response between {@code since} and {@code until}, in seconds. */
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

    /** Returns the longest request latency, in seconds. */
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
