package io.lynse.shippers;

import static io.lynse.http.logs.LogTestServer.assertError;
import static io.lynse.http.logs.LogTestServer.data;
import static io.lynse.http.logs.LogTestServer.encoded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.lynse.http.TestServer;
import io.lynse.http.logs.LogTestServer;
import io.lynse.loki.LokiRoutes;
import io.lynse.model.request.Deadline;
import io.lynse.query.budget.QueryBudget;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/**
 * Admission, quotas, the list of queries and cancellation, over a shard that can hang. Covers the
 * native routes, the shippers and Loki.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RunningQueriesIT {

    private static final String QUERIES = "/api/v1/cluster/queries";
    private static final String USAGE = "/api/v1/cluster/usage";
    private static final String QUERY = "/api/v1/query?q=x";
    private static final String KEYS =
            """
            ops     admin       ops-0123456789abcdef
            heavy   read        heavy-0123456789abcdef  streams=*
            light   read        light-0123456789abcdef
            single  read        single-0123456789abcdef concurrent_queries=1
            slow    read        slow-0123456789abcdef   requests_per_second=1
            plain   write       plain-0123456789abcdef  ingest_bytes_per_second=1 streams=*
            team    admin       team-0123456789abcdef   streams=* concurrent_queries=1
            free    write       free-0123456789abcdef
            gzip    write       gzip-0123456789abcdef   ingest_bytes_per_second=1kb
            """;

    private final Logger slowLogger =
            (Logger) LoggerFactory.getLogger("io.lynse.http.running.SlowQueryLog");
    private final List<Map<String, String>> slowQueries = new CopyOnWriteArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private LogTestServer server;

    private volatile CompletableFuture<Boolean> shardResumes = new CompletableFuture<>();

    /** Keeps a request with the header {@code X-Pause} in service after its response is sent. */
    static class PauseAfterResponse implements Filter {
        final CompletableFuture<Boolean> resumes = new CompletableFuture<>();

        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            chain.doFilter(request, response);
            if (((HttpServletRequest) request).getHeader("X-Pause") != null) resumes.join();
        }
    }

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        server =
                new LogTestServer(
                        Map.of(
                                "lynse.logs.max-concurrent-queries",
                                4,
                                "lynse.http.slow-query",
                                "1ms",
                                "lynse.http.api-key",
                                "node-0123456789abcdef",
                                "lynse.http.api-keys-file",
                                Files.writeString(directory.resolve("keys"), KEYS).toString()),
                        ShipperRoutes.class,
                        LokiRoutes.class,
                        PauseAfterResponse.class);
        data(send("ops", "POST", "/api/v1/ingest", "[{\"event\":\"x\"}]"));
        var appender =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        slowQueries.add(
                                event.getKeyValuePairs().stream()
                                        .collect(
                                                Collectors.toMap(
                                                        pair -> pair.key,
                                                        pair -> "" + pair.value)));
                    }
                };
        appender.start();
        slowLogger.addAppender(appender);
    }

    @AfterEach
    void resumeShard() {
        server.streams.onRequest = _ -> {};
        shardResumes.complete(true);
        awaitQueries(0);
    }

    @AfterAll
    void stop() {
        slowLogger.detachAndStopAllAppenders();
        server.close();
    }

    /** Makes the shard hold the queries of a key until they are cancelled. */
    private void hang(String key) {
        var resumes = new CompletableFuture<Boolean>();
        shardResumes = resumes;
        server.streams.onRequest =
                (Deadline deadline) -> {
                    if (!deadline.control().owner().equals(key)) return;
                    var cancelled = new CompletableFuture<Boolean>();
                    deadline.control().onCancel(() -> cancelled.complete(true));
                    CompletableFuture.anyOf(cancelled, resumes).join();
                };
    }

    @Test
    void anOperatorSeesAQueryAndCancelsIt() {
        hang("heavy");
        var response = sendLater("heavy", "/api/v1/query?q=" + encoded("x | stats count"));

        JsonNode query = awaitDescribedQuery();
        assertThat(query.get("key").asString()).isEqualTo("heavy");
        assertThat(query.get("route").asString()).isEqualTo("/api/v1/query");
        assertThat(query.get("query").asString()).isEqualTo("x | stats count");
        assertThat(query.get("state").asString()).isEqualTo("running");
        assertThat(data(send("light", "GET", QUERIES, "")).get("queries")).isEmpty();
        assertError(send("plain", "GET", QUERIES, ""), 403, "FORBIDDEN");
        String id = query.get("id").asString();
        assertError(
                send("ops", "DELETE", QUERIES + "/" + id + "?dry_run=true", ""),
                400,
                "VALIDATION_ERROR");
        cancel(query);

        assertError(response.join(), 499, "QUERY_CANCELLED");
        assertThat(slowEntry(id))
                .containsEntry("outcome", "cancelled")
                .containsEntry("query", "x | stats count")
                .containsEntry("key", "heavy");
        assertError(send("ops", "DELETE", QUERIES + "/" + id, ""), 404, "NOT_FOUND");
    }

    @Test
    void aLimitedKeyAtItsQuotaSeesAndCancelsOnlyItsOwnQueries() {
        hang("team");
        var response = sendLater("team", QUERY);
        String own = awaitDescribedQuery().get("id").asString();
        var tail = sendLater("light", "/api/v1/tail?q=x");
        awaitQueries(2);
        String other = QUERIES + "/" + queries().at("/1/id").asString();
        try {
            assertThat(data(send("team", "GET", QUERIES, "")).findValuesAsString("id"))
                    .containsExactly(own);
            assertError(send("team", "DELETE", other, ""), 404, "NOT_FOUND");
            assertError(send("team", "DELETE", other + "?local=true", ""), 404, "NOT_FOUND");
            HttpRequest asOperator =
                    request("team", QUERIES + "?local=true")
                            .header("X-Lynse-Caller", "ADMIN 127.0.0.1 ops")
                            .build();
            assertError(server.http.send(asOperator), 403, "FORBIDDEN");
            data(send("team", "DELETE", QUERIES + "/" + own, ""));

            assertError(response.join(), 499, "QUERY_CANCELLED");
            assertThat(tail).isNotDone();
        } finally {
            send("ops", "DELETE", other, "");
        }
    }

    @Test
    void aKeyWithoutQuotasIsCountedAndSeesOnlyItsOwnUsage() {
        data(send("free", "POST", "/api/v1/ingest/raw", "12345"));
        send("free", "POST", "/services/collector/raw", "123");

        assertThat(metrics())
                .contains(
                        "lynse_key_requests_total{key=\"free\"} 2.0",
                        "lynse_key_ingest_bytes_total{key=\"free\"} 8.0");
        JsonNode usage = data(send("free", "GET", USAGE, ""));
        assertThat(usage.findValuesAsString("key")).containsExactly("free");
        assertThat(usage.at("/usage/0/ingest_bytes").asLong()).isEqualTo(8);
        assertThat(data(send("ops", "GET", USAGE, "")).findValuesAsString("key"))
                .contains("free", "ops");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /api/v1/query?q=x HTTP/1.1\r\n\r\n",
                "POST /api/v1/query HTTP/1.1\r\nContent-Length: 9\r\n\r\n{\"q\":\"x\"}",
                "POST /api/v1/query/stream HTTP/1.1\r\n"
                        + "Transfer-Encoding: chunked\r\n\r\n"
                        + "9\r\n"
                        + "{\"q\":\"x\"}\r\n"
                        + "0\r\n\r\n",
                "GET /loki/api/v1/query_range?query=%7Bindex%3D%22main%22%7D HTTP/1.1\r\n\r\n"
            })
    void aDisconnectCancelsTheQuery(String request) throws IOException {
        hang("heavy");
        String id;
        try (Socket _ = connect("heavy", request)) {
            id = awaitDescribedQuery().get("id").asString();
        }

        assertThat(slowEntry(id)).containsEntry("outcome", "disconnected");
    }

    @Test
    void aDisconnectAfterTheResponseKeepsTheOutcome() throws IOException {
        server.streams.onRequest =
                _ -> {
                    throw QueryBudget.exceeded("1 byte");
                };
        JsonNode query;
        try {
            try (Socket client =
                    connect("heavy", "GET " + QUERY + " HTTP/1.1\r\nX-Pause: 1\r\n\r\n")) {
                assertThat(new String(client.getInputStream().readNBytes(12), UTF_8))
                        .isEqualTo("HTTP/1.1 400");
            }
            query = awaitDescribedQuery();
            awaitAge(query.get("age_ms").asLong() + 1000);
        } finally {
            server.http.bean(PauseAfterResponse.class).resumes.complete(true);
        }

        assertThat(slowEntry(query.get("id").asString())).containsEntry("outcome", "failed");
    }

    @Test
    void aPipelinedRequestNeitherCancelsTheQueryNorLosesBytes() throws IOException {
        hang("heavy");
        try (Socket client = connect("heavy", "GET " + QUERY + " HTTP/1.1\r\n\r\n")) {
            long sentAtAge = awaitDescribedQuery().get("age_ms").asLong();
            client.getOutputStream()
                    .write(
                            "GET /healthz HTTP/1.1\r\nHost: db\r\nConnection: close\r\n\r\n"
                                    .getBytes(UTF_8));
            awaitAge(sentAtAge + 1000);
            shardResumes.complete(true);

            String responses = new String(client.getInputStream().readAllBytes(), UTF_8);
            assertThat(responses.split("HTTP/1.1 200", -1)).hasSize(3);
        }
    }

    @Test
    void aDeletionHidesItsTextAndOutlastsItsClient() throws IOException {
        hang("ops");
        String body = "{\"q\":\"token=hunter2 | delete\",\"dry_run\":true}";
        String request =
                "POST /api/v1/query HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(body.length(), body);
        JsonNode query;
        try (Socket _ = connect("ops", request)) {
            query = awaitDescribedQuery();
        }
        awaitAge(query.get("age_ms").asLong() + 1000);
        shardResumes.complete(true);

        assertThat(query.toString()).doesNotContain("hunter2");
        Map<String, String> logged = slowEntry(query.get("id").asString());
        assertThat(logged.get("outcome")).isNotIn("disconnected", "cancelled");
        assertThat(logged.toString()).doesNotContain("hunter2");
    }

    @Test
    void anotherSpellingOfAPathIsAQueryToo() {
        hang("ops");
        var response = sendLater("ops", "/api/v1/%71uery?q=x");

        cancel(awaitDescribedQuery());

        assertError(response.join(), 499, "QUERY_CANCELLED");
    }

    @Test
    void aSlowQueryThatFailsIsLogged() {
        hang("heavy");
        var hanging = server.streams.onRequest;
        server.streams.onRequest =
                hanging.andThen(_ -> {
                    throw QueryBudget.exceeded("1 byte");
                });
        var response = sendLater("heavy", QUERY);
        String id = awaitDescribedQuery().get("id").asString();
        awaitAge(10);
        shardResumes.complete(true);

        assertError(response.join(), 400, "QUERY_MEMORY_EXCEEDED");
        assertThat(slowEntry(id)).containsEntry("outcome", "failed").containsEntry("status", "400");
    }

    @Test
    void aKeyThatHoldsEverySlotDoesNotBlockAnotherKey() throws InterruptedException {
        hang("heavy");
        var held = new ArrayList<CompletableFuture<HttpResponse<byte[]>>>();
        for (int i = 0; i < 4; i++) held.add(sendLater("heavy", QUERY));
        server.awaitGauge("lynse.query.active", 4);

        assertError(send("heavy", "GET", QUERY, ""), 429, "TOO_MANY_REQUESTS");
        assertThat(data(send("light", "GET", QUERY, "")).get("events")).hasSize(1);
        assertThat(send("light", "GET", "/loki/api/v1/labels", "").statusCode()).isEqualTo(200);

        shardResumes.complete(true);
        held.forEach(response -> data(response.join()));
    }

    @Test
    void anOperatorEndsLiveTailsOfBothApis() {
        var events = sendLater("light", "/api/v1/tail?q=x");
        cancel(awaitDescribedQuery());
        assertThat(TestServer.text(events.join())).contains("cancelled");
        awaitQueries(0);

        var closed = new CompletableFuture<String>();
        try (var client = HttpClient.newHttpClient()) {
            URI http = server.http.uri("/loki/api/v1/tail?query=" + encoded("{index=\"main\"}"));
            WebSocket socket =
                    client.newWebSocketBuilder()
                            .header("Authorization", bearer("light"))
                            .buildAsync(
                                    URI.create(http.toString().replaceFirst("http", "ws")),
                                    new WebSocket.Listener() {
                                        @Override
                                        public CompletionStage<?> onClose(
                                                WebSocket ended, int status, String reason) {
                                            closed.complete(reason);
                                            return closed;
                                        }
                                    })
                            .join();
            cancel(awaitDescribedQuery());
            assertThat(closed.join()).contains("cancelled");
            socket.abort();
        }
    }

    @Test
    void theQuotaOfConcurrentQueriesCoversEveryApi() {
        hang("single");
        var first = sendLater("single", QUERY);
        awaitQueries(1);

        assertOverQuota(send("single", "GET", QUERY, ""));
        assertOverQuota(send("single", "GET", "/loki/api/v1/labels", ""));
        assertOverQuota(send("single", "POST", "/search", "{}"));
        assertThat(metrics())
                .contains(
                        "lynse_key_active_queries{key=\"single\"} 1.0",
                        refusals("single", "concurrent_queries", 3));

        shardResumes.complete(true);
        data(first.join());
        awaitQueries(0);
        data(send("single", "GET", QUERY, ""));
    }

    @Test
    void theQuotaOfRequestsSparesHealthChecks() {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    send("slow", "GET", "/api/v1/indexes", "");
                    assertOverQuota(send("slow", "GET", "/api/v1/indexes", ""));
                });

        assertThat(send("slow", "GET", "/healthz", "").statusCode()).isEqualTo(200);
    }

    @Test
    void ingestBeyondItsQuotaWritesNothingInAnyProtocol() {
        data(send("plain", "POST", "/api/v1/ingest/raw", "first " + "a".repeat(5000)));

        for (String route :
                List.of(
                        "/api/v1/ingest/raw",
                        "/_bulk",
                        "/services/collector/raw",
                        "/loki/api/v1/push",
                        "/v1/logs",
                        "/upsert")) {
            HttpResponse<byte[]> refused = send("plain", "POST", route, "second");
            assertThat(refused.statusCode()).as(route).isEqualTo(429);
            assertThat(refused.headers().firstValueAsLong("Retry-After").orElse(0))
                    .as(route)
                    .isBetween(4000L, 5006L);
        }

        assertThat(metrics()).contains(refusals("plain", "ingest_bytes_per_second", 6));
        assertThat(data(send("ops", "GET", "/api/v1/query?q=first", "")).get("events")).hasSize(1);
        assertThat(data(send("ops", "GET", "/api/v1/query?q=second", "")).get("events")).isEmpty();
    }

    @Test
    void aGzipBodyCountsWithItsDecompressedSize() throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(("b".repeat(999) + "\n").repeat(500).getBytes(UTF_8));
        }
        HttpRequest request =
                request("gzip", "/api/v1/ingest/raw")
                        .header("Content-Encoding", "gzip")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(compressed.toByteArray()))
                        .build();

        data(server.http.send(request));

        assertThat(server.http.send(request).headers().firstValueAsLong("Retry-After").orElse(0))
                .isGreaterThan(100);
        assertThat(metrics()).contains("lynse_key_ingest_bytes_total{key=\"gzip\"} 500000.0");
    }

    private List<String> metrics() {
        return TestServer.text(send("ops", "GET", "/metrics", ""))
                .lines()
                .filter(line -> line.startsWith("lynse_key_"))
                .toList();
    }

    private static String refusals(String key, String quota, int count) {
        return "lynse_key_refused_requests_total{key=\"%s\",quota=\"%s\"} %d.0"
                .formatted(key, quota, count);
    }

    private static void assertOverQuota(HttpResponse<byte[]> response) {
        assertThat(response.statusCode()).isEqualTo(429);
        assertThat(response.headers().firstValue("Retry-After")).hasValue("1");
        assertThat(TestServer.text(response)).contains("quota");
    }

    private void cancel(JsonNode query) {
        data(send("ops", "DELETE", QUERIES + "/" + query.get("id").asString(), ""));
    }

    private JsonNode queries() {
        return data(send("ops", "GET", QUERIES, "")).get("queries");
    }

    private static ConditionFactory eventually() {
        return await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofMinutes(1));
    }

    private void awaitQueries(int count) {
        eventually().until(this::queries, queries -> queries.size() == count);
    }

    private JsonNode awaitDescribedQuery() {
        return eventually().until(() -> queries().path(0), query -> query.has("query"));
    }

    private void awaitAge(long millis) {
        eventually().until(() -> queries().path(0).path("age_ms").asLong(0) > millis);
    }

    private Map<String, String> slowEntry(String id) {
        return eventually()
                .until(
                        () ->
                                slowQueries.stream()
                                        .filter(entry -> id.equals(entry.get("query_id")))
                                        .toList(),
                        entries -> entries.size() == 1)
                .getFirst();
    }

    private Socket connect(String key, String request) throws IOException {
        URI address = server.http.uri("/");
        var socket = new Socket(address.getHost(), address.getPort());
        socket.setSoTimeout(120_000);
        String headers = "\r\nHost: db\r\nAuthorization: " + bearer(key) + "\r\n";
        socket.getOutputStream().write(request.replaceFirst("\r\n", headers).getBytes(UTF_8));
        return socket;
    }

    private static String bearer(String key) {
        return "Bearer " + key + "-0123456789abcdef";
    }

    private HttpRequest.Builder request(String key, String path) {
        return HttpRequest.newBuilder(server.http.uri(path)).header("Authorization", bearer(key));
    }

    private HttpResponse<byte[]> send(String key, String method, String path, String body) {
        return server.http.send(
                request(key, path)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build());
    }

    private CompletableFuture<HttpResponse<byte[]>> sendLater(String key, String path) {
        return CompletableFuture.supplyAsync(
                () -> send(key, "GET", path, ""), Thread::startVirtualThread);
    }
}
