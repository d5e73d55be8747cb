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

    private static final long REQUEST_INTERVAL_NANOS = 5_000_000;

    record Request(String path, Map<String, ?> body) {}

    private final Api api;
    private final Supplier<Request> next;
    private final Thread thread;
    // Completion times, from System.nanoTime; guarded by itself.
    private final List<Long> successes = new ArrayList<>();
    private final List<String> failures = new ArrayList<>(); // guarded by successes
    private long longestNanos; // guarded by successes
    private volatile boolean stopped;

    AvailabilityProbe(Api api, Supplier<Request> next) {
        this.api = api;
        this.next = next;
        this.thread = Thread.ofPlatform().name("client").start(this::run);
    }

    private void run() {
        while (!stopped) {
            Request request = next.get();
            long sentAt = System.nanoTime();
            String failure = send(request);
            long now = System.nanoTime();
            synchronized (successes) {
                longestNanos = Math.max(longestNanos, now - sentAt);
                if (failure.isEmpty()) {
                    successes.add(now);
                } else {
                    failures.add(failure);
                }
            }
            LockSupport.parkNanos(REQUEST_INTERVAL_NANOS);
        }
    }

    private String send(Request request) {
        try {
            ApiResponse response = api.post(request.path(), request.body());
            return response.status() == 200 ? "" : response.toString();
        } catch (IOException noResponse) {
            return noResponse.toString();
        }
    }

    /** Returns the number of successful requests so far. */
    int successCount() {
        synchronized (successes) {
            return successes.size();
        }
    }

    /** Returns a description of each failed request. */
    List<String> failures() {
        synchronized (successes) {
            return List.copyOf(failures);
        }
    }

    /**
     * Returns the longest time without a successful response between {@code since} and {@code
     * until}, in seconds.
     */
    double gap(long since, long until) {
        synchronized (successes) {
            long gap = 0;
            long last = since;
            for (long success : successes) {
                if (success < since) continue;
                gap = Math.max(gap, success - last);
                last = success;
            }
            return Math.max(gap, until - last) / 1e9;
        }
    }

    /** Returns the longest request latency, in seconds. */
    double longestLatencySeconds() {
        synchronized (successes) {
            return longestNanos / 1e9;
        }
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }
}
