package io.lynse.tests.processes.metadata;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Repeatedly creates and drops a database. Each of these requests needs the metadata quorum. */
final class MetadataLoad implements AutoCloseable {

    private static final String DATABASE = "to_and_fro";

    /**
     * A failed request.
     *
     * @param status the HTTP status, or 0 if there was no response
     */
    record Failure(int status, String text) {}

    private final Api api;
    // Completion times, from System.nanoTime.
    private final List<Long> successes = new CopyOnWriteArrayList<>();
    private final List<Failure> failures = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean stopped;

    private MetadataLoad(Api api) {
        this.api = api;
        this.thread = Thread.ofVirtual().name("control-load").start(this::run);
    }

    static MetadataLoad start(Api coordinator) {
        return new MetadataLoad(coordinator);
    }

    private void run() {
        while (!stopped) {
            request("/create_database");
            request("/drop_database");
        }
    }

    private void request(String path) {
        try {
            ApiResponse response = api.post(path, Map.of("database_name", DATABASE));
            if (response.status() == 200) {
                successes.add(System.nanoTime());
            } else {
                failures.add(new Failure(response.status(), response.text()));
            }
        } catch (IOException noResponse) {
            failures.add(new Failure(0, noResponse.toString()));
        }
    }

    int successCount() {
        return successes.size();
    }

    List<Failure> failures() {
        return failures;
    }

    /** Returns the longest interval between consecutive successes that ends after {@code since}. */
    Duration longestGap(long since) {
        long longest = 0;
        long before = since;
        for (long success : successes) {
            if (success > since) longest = Math.max(longest, success - before);
            before = success;
        }
        return Duration.ofNanos(longest);
    }

    @Override
    public void close() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
