package io.lynse.cli.client;

import io.lynse.net.HttpClients;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.Executors;

import javax.net.ssl.SSLContext;

/** Sends authenticated HTTP requests to one server. Thread-safe. */
final class Connection {
    private final URI base;
    private final @Nullable String apiKey;
    private final HttpClient http;

    Connection(
            URI base, @Nullable String apiKey, Duration connectTimeout, @Nullable SSLContext tls) {
        this.base = base;
        this.apiKey = apiKey;
        http =
                (tls == null ? HttpClients.builder() : HttpClients.builder(tls))
                        .proxy(ProxySelector.getDefault())
                        .connectTimeout(connectTimeout)
                        .executor(Executors.newVirtualThreadPerTaskExecutor())
                        .build();
    }

    boolean hasKey() {
        return apiKey != null;
    }

    HttpRequest.Builder request(String path, Duration timeout) {
        var builder = HttpRequest.newBuilder(base.resolve(path)).timeout(timeout);
        return apiKey == null ? builder : builder.header("Authorization", "Bearer " + apiKey);
    }

    <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body)
            throws IOException {
        try {
            return http.send(request, body);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }

    void close() {
        http.shutdownNow();
    }
}
