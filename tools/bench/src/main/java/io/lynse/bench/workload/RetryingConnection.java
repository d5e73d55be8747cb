package io.lynse.bench.workload;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/**
 * Repeats a failed request until the timeout, as a client does during a failover. The requests must
 * be idempotent.
 */
record RetryingConnection(Requests.Connection connection, Duration timeout, LongAdder retries)
        implements Requests.Connection {

    private static final Duration BACKOFF = Duration.ofMillis(100);

    static Requests wrap(Requests requests, Duration timeout, LongAdder retries) {
        return new Requests(
                requests.count(),
                target ->
                        new RetryingConnection(
                                requests.connector().apply(target), timeout, retries),
                requests.verifier());
    }

    @Override
    public void send(int request) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                connection.send(request);
                return;
            } catch (IOException failure) {
                if (System.nanoTime() - deadline >= 0) throw failure;
            }
            retries.increment();
            try {
                Thread.sleep(BACKOFF);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the benchmark was stopped");
            }
        }
    }

    @Override
    public byte[] response() {
        return connection.response();
    }

    @Override
    public void close() {
        connection.close();
    }
}
