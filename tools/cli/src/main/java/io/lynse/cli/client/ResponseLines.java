package io.lynse.cli.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Reads the lines of a streamed response, with a read timeout. The JDK client's own timeout ends
 * when the headers arrive.
 */
final class ResponseLines implements AutoCloseable {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final InputStream body;
    private final BufferedReader reader;
    private final Duration timeout;
    private final Thread monitor;
    private volatile long readStartNanos;
    private volatile boolean reading;
    private volatile boolean timedOut;

    ResponseLines(InputStream body, Duration timeout) {
        this.body = body;
        this.reader = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
        this.timeout = timeout;
        this.monitor = Thread.startVirtualThread(this::closeOnTimeout);
    }

    /** Returns the next line. Every stream has a final message, so the end of input is an error. */
    String next() throws IOException {
        readStartNanos = System.nanoTime();
        reading = true;
        try {
            String line = reader.readLine();
            if (line == null) throw new IOException("the response ended early");
            return line;
        } catch (IOException failure) {
            if (!timedOut) throw failure;
            throw new IOException("no data for " + timeout.toSeconds() + " s", failure);
        } finally {
            reading = false;
        }
    }

    @Override
    public void close() throws IOException {
        monitor.interrupt();
        body.close();
    }

    private void closeOnTimeout() {
        try {
            while (!reading || System.nanoTime() - readStartNanos < timeout.toNanos()) {
                Thread.sleep(CHECK_INTERVAL);
            }
            timedOut = true;
            body.close();
        } catch (InterruptedException | IOException closed) {
            // The response is closed, so there is nothing left to monitor.
        }
    }
}
