package io.lynse.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;

/**
 * An HTTPS proxy on loopback that makes a {@link MinioServer} slow and unreliable. Its certificate
 * comes from a private CA. It delays every request, and injects faults into selected ones. The
 * server still verifies signatures and checksums. Thread-safe.
 */
public final class HostileS3Proxy implements AutoCloseable {

    /** A way in which a request fails. A stall lasts until {@link #heal}. */
    public enum Fault {
        THROTTLED,
        QUOTA_EXCEEDED,
        INTERNAL_ERROR,
        /** The proxy does not read the request's body. */
        REQUEST_STALLED,
        /** The request takes effect, but the client receives only half of the response's body. */
        RESPONSE_STALLED,
        /** The request takes effect, but the connection closes without a response. */
        RESPONSE_LOST
    }

    /**
     * A request, as a fault's condition sees it.
     *
     * @param key the object's key, or empty for a listing or a batch deletion
     * @param bytes the length of the request's body
     */
    public record S3Request(String method, String key, long bytes) {
        public boolean isUpload() {
            return method.equals("PUT");
        }
    }

    private record Rule(Fault fault, Predicate<S3Request> condition, CountDownLatch healed) {}

    private static final Duration DELAY = Duration.ofMillis(30);

    /** The JDK's client and server set these headers themselves. */
    private static final Set<String> CONNECTION_HEADERS =
            Set.of("connection", "content-length", "expect", "host", "transfer-encoding");

    private final MinioServer backend;
    private final Certificate authority;
    private final HttpsServer server;
    private final HttpClient client;
    private final List<Rule> rules = new CopyOnWriteArrayList<>();
    private final Map<Fault, Integer> counts = new ConcurrentSkipListMap<>();

    /** Starts the proxy, and writes its certificates to the directory. */
    public HostileS3Proxy(MinioServer backend, Path directory) throws IOException {
        this.backend = backend;
        authority = Certificate.authority(directory.toAbsolutePath(), "s3-authority");
        // The signature covers the Host header, which a request to an HTTP proxy preserves.
        URI target = URI.create(backend.endpoint());
        client =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .proxy(
                                ProxySelector.of(
                                        new InetSocketAddress(target.getHost(), target.getPort())))
                        .build();
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 256);
        server.setHttpsConfigurator(new HttpsConfigurator(authority.sign("s3").serverContext()));
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", this::handle);
        server.start();
    }

    /** Returns the variables that make a node use the bucket through this proxy. */
    public Map<String, String> environment() {
        var variables = new HashMap<>(backend.environment());
        variables.put("LYNSE_STORAGE_S3_ENDPOINT", "https://" + address());
        variables.put("AWS_CA_BUNDLE", authority.certificate().toString());
        return variables;
    }

    /** Fails the requests that meet the condition, unless an earlier fault applies to them. */
    public void inject(Fault fault, Predicate<S3Request> condition) {
        rules.add(new Rule(fault, condition, new CountDownLatch(1)));
    }

    /** Removes all faults, and closes the stalled connections. */
    public synchronized void heal() {
        while (!rules.isEmpty()) rules.removeLast().healed().countDown();
    }

    /** Returns the number of requests that each fault has affected. */
    public Map<Fault, Integer> counts() {
        return counts;
    }

    private void handle(HttpExchange exchange) throws IOException {
        S3Request request = describe(exchange);
        try {
            Thread.sleep(DELAY);
            Optional<Rule> rule =
                    rules.stream().filter(each -> each.condition().test(request)).findFirst();
            if (rule.isPresent()) {
                fail(exchange, rule.get());
            } else {
                HttpResponse<byte[]> response = forward(exchange);
                respond(exchange, response.statusCode(), response.body());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }

    private static S3Request describe(HttpExchange exchange) {
        String length = exchange.getRequestHeaders().getFirst("Content-Length");
        return new S3Request(
                exchange.getRequestMethod(),
                exchange.getRequestURI().getPath().replaceFirst("^/[^/]*/?", ""),
                length == null ? 0 : Long.parseLong(length));
    }

    private void fail(HttpExchange exchange, Rule rule) throws IOException, InterruptedException {
        counts.merge(rule.fault(), 1, Integer::sum);
        switch (rule.fault()) {
            case THROTTLED -> reject(exchange, 503, "SlowDown");
            case QUOTA_EXCEEDED -> reject(exchange, 403, "QuotaExceeded");
            case INTERNAL_ERROR -> reject(exchange, 500, "InternalError");
            case REQUEST_STALLED -> stall(rule);
            case RESPONSE_STALLED -> {
                HttpResponse<byte[]> response = forward(exchange);
                byte[] body = response.body();
                if (body.length > 0) {
                    exchange.sendResponseHeaders(response.statusCode(), body.length);
                    exchange.getResponseBody().write(body, 0, body.length / 2);
                    exchange.getResponseBody().flush();
                }
                stall(rule);
            }
            case RESPONSE_LOST -> {
                forward(exchange);
                disconnect();
            }
        }
    }

    private static void stall(Rule rule) throws IOException, InterruptedException {
        rule.healed().await();
        disconnect();
    }

    /** The JDK's server closes the connection if a handler throws. */
    private static void disconnect() throws IOException {
        throw new IOException("injected disconnection");
    }

    /** Sends the request to the server, and copies the response's headers to the exchange. */
    private HttpResponse<byte[]> forward(HttpExchange exchange)
            throws IOException, InterruptedException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://" + address() + exchange.getRequestURI()))
                        .method(
                                exchange.getRequestMethod(),
                                HttpRequest.BodyPublishers.ofByteArray(body));
        endToEnd(exchange.getRequestHeaders())
                .forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        HttpResponse<byte[]> response =
                client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        exchange.getResponseHeaders().putAll(endToEnd(response.headers().map()));
        return response;
    }

    private static Map<String, List<String>> endToEnd(Map<String, List<String>> headers) {
        var kept = new HashMap<>(headers);
        kept.keySet().removeIf(name -> CONNECTION_HEADERS.contains(name.toLowerCase(Locale.ROOT)));
        return kept;
    }

    private static void reject(HttpExchange exchange, int status, String code) throws IOException {
        exchange.getRequestBody().readAllBytes();
        String error = "<Error><Code>%s</Code><Message>injected</Message></Error>".formatted(code);
        respond(exchange, status, error.getBytes(UTF_8));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            if (body.length > 0) exchange.getResponseBody().write(body);
        }
    }

    private String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        heal();
        server.stop(0);
        client.shutdownNow();
    }
}
