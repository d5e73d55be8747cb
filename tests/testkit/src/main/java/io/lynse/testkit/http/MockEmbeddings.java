package io.lynse.testkit.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

import javax.net.ssl.SSLContext;

/** An OpenAI-compatible embeddings endpoint on loopback. Texts that share words are similar. */
public final class MockEmbeddings implements AutoCloseable {

    public static final String MODEL = "mock-model";
    public static final int DIMENSION = 128;

    /** A received request. An absent header is empty. */
    public record Request(String model, List<String> texts, String authorization) {}

    public record Response(int status, Map<String, String> headers, String body) {
        public Response(int status, String body) {
            this(status, Map.of(), body);
        }

        public static Response of(List<float[]> vectors) {
            var data = new ArrayList<Map<String, Object>>();
            for (float[] each : vectors) data.add(Map.of("index", data.size(), "embedding", each));
            return new Response(200, JsonMapper.shared().writeValueAsString(Map.of("data", data)));
        }
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private volatile Function<Request, Response> handler = MockEmbeddings::embed;

    public MockEmbeddings() {
        this(null);
    }

    /** Serves HTTPS if there is a TLS context. */
    public MockEmbeddings(@Nullable SSLContext tls) {
        var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
        try {
            server = tls == null ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
            if (server instanceof HttpsServer https)
                https.setHttpsConfigurator(new HttpsConfigurator(tls));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        server.setExecutor(threads);
        server.createContext("/v1/embeddings", this::handle);
        server.start();
    }

    public String url() {
        String scheme = server instanceof HttpsServer ? "https" : "http";
        return scheme + "://127.0.0.1:" + server.getAddress().getPort() + "/v1/embeddings";
    }

    /** Returns the variables that make a server use this endpoint. */
    public Map<String, String> environment() {
        return Map.of("LYNSE_EMBEDDINGS_URL", url(), "LYNSE_EMBEDDINGS_MODEL", MODEL);
    }

    public List<Request> requests() {
        return List.copyOf(requests);
    }

    /** Replaces the handler, which is {@link #embed} at first. */
    public void respondWith(Function<Request, Response> newHandler) {
        handler = newHandler;
    }

    public static Response embed(Request request) {
        return Response.of(request.texts().stream().map(MockEmbeddings::vector).toList());
    }

    /** Returns the sum of one pseudorandom vector per word. The result is not normalized. */
    public static float[] vector(String text) {
        var vector = new float[DIMENSION];
        for (String word : text.toLowerCase(Locale.ROOT).split("[^\\p{L}\\p{N}]+", -1)) {
            var random = new SplittableRandom(word.hashCode());
            // A text without words must not become the zero vector.
            float weight = word.isEmpty() ? 0.001f : 1;
            for (int i = 0; i < DIMENSION; i++) vector[i] += weight * random.nextFloat(-1, 1);
        }
        return vector;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            JsonNode json = JsonMapper.shared().readTree(exchange.getRequestBody());
            var request =
                    new Request(
                            json.path("model").asString(),
                            json.path("input").valueStream().map(JsonNode::asString).toList(),
                            Objects.requireNonNullElse(
                                    exchange.getRequestHeaders().getFirst("Authorization"), ""));
            requests.add(request);
            Response response = handler.apply(request);
            byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
            response.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
