package io.lynse.aot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Sends HTTP requests to a service on loopback.
 *
 * @param isAlive whether the processes of the service are still running
 */
record TrainingClient(int port, @Nullable String apiKey, BooleanSupplier isAlive) {

    static final String JSON = "application/json";
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Set<Integer> TEMPORARY = Set.of(429, 503, 504);

    String get(String path) throws IOException, InterruptedException {
        return send("GET", path, JSON, null);
    }

    /** Polls a path until its response contains the text. */
    void awaitText(String path, String text) throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!get(path).contains(text)) {
            if (deadline.passed()) throw new IOException(path + " never returned " + text);
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    /** Sends a request until it succeeds, fails permanently or times out. */
    String send(String method, String path, String type, @Nullable ByteBuffer body)
            throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (true) {
            Response response = exchange(method, path, type, body);
            if (response.status() == 200 || response.status() == 204) return response.text();
            if (!isAlive.getAsBoolean()) {
                throw new IOException("a service exited before the response to " + path);
            }
            if (!TEMPORARY.contains(response.status()) || deadline.passed()) {
                throw new IOException(
                        path + " returned status " + response.status() + ": " + response.text());
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    record Response(int status, String text) {}

    Response exchange(String method, String path, String type, @Nullable ByteBuffer body)
            throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        connection.setRequestProperty("Accept", "*/*");
        if (apiKey != null) connection.setRequestProperty("Authorization", "Bearer " + apiKey);
        try {
            if (body != null) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", type);
                connection.getOutputStream().write(body.array(), body.arrayOffset(), body.limit());
            }
            int status = connection.getResponseCode();
            try (InputStream in =
                    status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new Response(status, in == null ? "" : new String(in.readAllBytes(), UTF_8));
            }
        } catch (ConnectException notListening) {
            return new Response(503, String.valueOf(notListening.getMessage()));
        }
    }
}
