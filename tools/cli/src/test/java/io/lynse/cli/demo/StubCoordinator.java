package io.lynse.cli.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** A stub HTTP server that returns configured responses and records the requests. */
public final class StubCoordinator implements AutoCloseable {

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    public record Request(
            String method, String path, String query, Map<String, String> headers, byte[] body) {
        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    public record Response(int status, byte[] body, Map<String, String> headers) {
        public Response(int status, byte[] body) {
            this(status, body, Map.of());
        }

        public static Response ok(String params) {
            return new Response(
                    200,
                    ("{\"status\":\"success\",\"params\":" + params + "}")
                            .getBytes(StandardCharsets.UTF_8));
        }

        public static Response error(int status, String body) {
            return new Response(status, body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private final HttpServer server;
    private final List<Request> requests = new ArrayList<>();
    private final Map<String, Function<Request, Response>> routes = new HashMap<>();

    public StubCoordinator() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::handle);
        server.start();
    }

    public StubCoordinator on(String path, Function<Request, Response> handler) {
        routes.put(path, handler);
        return this;
    }

    public URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    public synchronized List<Request> requests() {
        return List.copyOf(requests);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var headers = new HashMap<String, String>();
            exchange.getRequestHeaders()
                    .forEach((name, values) -> headers.put(name, values.getFirst()));
            URI uri = exchange.getRequestURI();
            var request =
                    new Request(
                            exchange.getRequestMethod(),
                            uri.getPath(),
                            String.valueOf(uri.getQuery()),
                            headers,
                            exchange.getRequestBody().readAllBytes());
            synchronized (this) {
                requests.add(request);
            }
            Response response =
                    routes.getOrDefault(request.path(), r -> Response.error(404, ""))
                            .apply(request);
            response.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(
                    response.status(), response.body().length == 0 ? -1 : response.body().length);
            exchange.getResponseBody().write(response.body());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
