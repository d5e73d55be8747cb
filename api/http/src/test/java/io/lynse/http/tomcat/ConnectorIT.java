package io.lynse.http.tomcat;

import static io.lynse.http.tomcat.RawConnection.get;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.http.TestServer;
import io.lynse.http.tomcat.RawConnection.Response;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.filter.Condition;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Host names, long URLs and malformed HTTP, sent as raw bytes to a real Tomcat. */
class ConnectorIT {

    private static final Duration WAIT = Duration.ofMinutes(1);

    private static TestServer server;
    private static MemoryBudget budget;

    @BeforeAll
    static void start() {
        server =
                new TestServer(
                        new InMemoryDatabases(false),
                        Map.of("server.max-http-request-header-size", "16KB"));
        budget = server.bean(TomcatCustomizer.class).queryBudget();
        server.params("/create_database", "{\"database_name\":\"d\"}");
        server.params(
                "/required_collection",
                "{\"database_name\":\"d\",\"collection_name\":\"c\",\"dim\":1}");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void awaitNoMemoryHeld() {
        await().pollDelay(Duration.ZERO).atMost(WAIT).until(() -> budget.usedBytes() == 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "vector_db",
                "vector_db:7637",
                "_a.b_-",
                "db.example.com",
                "127.0.0.1:80",
                "[::1]:7637"
            })
    void servesHost(String host) throws IOException {
        assertThat(exchange("GET /healthz HTTP/1.1\r\nHost: " + host + "\r\n\r\n").status())
                .isEqualTo(200);
    }

    @Test
    void asksForABodyOnlyIfItWillBeRead() throws IOException {
        String head =
                """
                POST /create_database HTTP/1.1\r
                Host: db\r
                Content-Type: application/json\r
                Expect: 100-continue\r
                Content-Length: %d\r
                \r
                """;
        assertThat(exchange(head.formatted(1L << 30)).status()).isEqualTo(413);
        String body = "{\"database_name\":\"continued\"}";
        try (var connection = new RawConnection(server.uri("/"))) {
            assertThat(connection.send(head.formatted(body.length())).receive().status())
                    .isEqualTo(100);
            assertThat(connection.send(body).receive().status()).isEqualTo(200);
        }
    }

    static final List<Arguments> REJECTED =
            List.of(
                    arguments(
                            "GET / HTTP/1.1\r\n\r\n",
                            400,
                            "invalid_argument",
                            "Host header is missing"),
                    arguments(
                            "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n",
                            400,
                            "invalid_argument",
                            "more than one Host"),
                    arguments(
                            "GET / HTTP/1.1\r\nHost: a b\r\n\r\n",
                            400,
                            "invalid_argument",
                            "invalid Host header: a b"),
                    arguments(
                            "GET / HTTP/1.1\r\nHost: a:x\r\n\r\n",
                            400,
                            "invalid_argument",
                            "invalid Host header: a:x"),
                    arguments(withHeader("Bad Name: 1"), 400, "invalid_argument", "header line"),
                    arguments(
                            withHeader("Content-Length: x"),
                            400,
                            "invalid_argument",
                            "invalid Content-Length"),
                    arguments(
                            withHeader("Content-Length: 1\r\nContent-Length: 2"),
                            400,
                            "invalid_argument",
                            "Content-Length"),
                    arguments(
                            withHeader("Transfer-Encoding: chunked, chunked"),
                            400,
                            "invalid_argument",
                            "Transfer-Encoding"),
                    arguments(
                            withHeader("Transfer-Encoding: chunked") + "zz\r\n",
                            400,
                            "invalid_argument",
                            "chunk"),
                    arguments(
                            withHeader("Transfer-Encoding: br"),
                            501,
                            "unsupported",
                            "Transfer-Encoding: br"),
                    arguments(
                            withHeader("Expect: more"), 417, "unsupported", "Expect header: more"),
                    arguments(
                            withHeader("Cookie: " + "x".repeat(17_000)),
                            431,
                            "headers_too_large",
                            "16384 bytes"),
                    arguments(
                            withHeader("A: 1\r\n".repeat(100) + "B: 1"),
                            400,
                            "invalid_argument",
                            "number of headers"),
                    arguments(get("/" + "x".repeat(17_000)), 431, "headers_too_large", "path"),
                    arguments(
                            get("/search_binary?where=a<1"),
                            400,
                            "invalid_argument",
                            "Invalid character"),
                    arguments(
                            get("/?a=" + "x".repeat(50_000) + "<"),
                            400,
                            "invalid_argument",
                            "Invalid character"),
                    arguments(get("/%zz"), 400, "invalid_argument", "Invalid URI"),
                    arguments(get("/../x"), 400, "invalid_argument", "Invalid URI"),
                    arguments(
                            get("http://other/"),
                            400,
                            "invalid_argument",
                            "does not match the Host"),
                    arguments("GET / HTTP/3.0\r\nHost: db\r\n\r\n", 505, "unsupported", "HTTP/3.0"),
                    arguments("TRACE / HTTP/1.1\r\nHost: db\r\n\r\n", 405, "unsupported", "TRACE"),
                    arguments(
                            "GET /metrics HTTP/1.1\r\nHost: db\r\nAccept: a/b\r\n\r\n",
                            406,
                            "not_acceptable",
                            "Accept"),
                    // A TLS handshake.
                    arguments("\u0016\u0003\u0001", 400, "invalid_argument", "method name"));

    @ParameterizedTest(name = "{1} {3}")
    @FieldSource("REJECTED")
    void rejectsWithJsonThatNamesTheCause(String request, int status, String code, String cause)
            throws IOException {
        Response response = exchange(request);
        assertThat(response.headers()).containsEntry("content-type", "application/json");
        assertThat(response.json().get("error").asString()).contains(cause);
        assertThat(response.json().get("code").asString()).isEqualTo(code);
        assertThat(response.status()).isEqualTo(status);
    }

    @Test
    void queriesOfAnyLengthArriveIntactOnOneConnection() throws IOException {
        try (var connection = new RawConnection(server.uri("/"))) {
            for (int length :
                    new int[] {1, 1990, 2000, 2010, 8192, 16_384, 30_000, 5, 1_000_000, 7}) {
                String value = value(length);
                // The server closes a connection after a 400, so the successful request goes first.
                assertThat(connection.send(get(head("1&padding=" + value))).receive().status())
                        .isEqualTo(200);
                assertThat(exchange(get(head(value))).body()).endsWith("`" + value + "`");
            }
            awaitNoMemoryHeld(); // while the connection is open
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30_000})
    void acceptsQueryCharactersThatBrowsersDoNotEncode(int length) throws IOException {
        String value = "|[]{}^`\\" + value(length);
        assertThat(exchange(get(head(value))).body()).endsWith("`" + value + "`");
    }

    @Test
    void pipelinedRequestsKeepTheirOwnQueries() throws IOException {
        String add =
                "POST /bulk_add_binary?padding="
                        + value(40_000)
                        + "&database_name=d&collection_name=c&dim=1"
                        + "&n_vectors=1 HTTP/1.1\r\nHost: db\r\nContent-Length: 4\r\n\r\n? ? \r\n";
        try (var connection = new RawConnection(server.uri("/"))) {
            connection.send(get("/healthz") + add + add + get("/head_binary"));
            for (int i = 0; i < 3; i++) assertThat(connection.receive().status()).isEqualTo(200);
            assertThat(connection.receive().body()).contains("missing field `database_name`");
        }
    }

    @Test
    void aRequestMayArriveOneByteAtATime() throws IOException {
        String value = value(3000);
        try (var connection = new RawConnection(server.uri("/"))) {
            for (char next : get(head(value)).toCharArray()) connection.send(String.valueOf(next));
            assertThat(connection.receive().body()).endsWith("`" + value + "`");
        }
    }

    @Test
    void theUrlHoldsEveryFilterThatAJsonBodyHolds() throws IOException {
        String character = "%E5%8C%97";
        assertThat(exchange(search(character.repeat(Condition.CHARS_MAX + 1))).body())
                .contains("where has " + (Condition.CHARS_MAX + 1) + " characters");
        Response tooLong = exchange(search(character.repeat(2 * Condition.CHARS_MAX)));
        assertThat(tooLong.status()).isEqualTo(414);
        assertThat(tooLong.json().get("code").asString()).isEqualTo("uri_too_long");
    }

    @Test
    void anUnfinishedQueryHoldsMemoryOnlyForReceivedBytesAndUntilTheClientDisconnects()
            throws IOException {
        try (var connection = new RawConnection(server.uri("/"))) {
            connection.send("GET /?" + value(100_000));
            await().atMost(WAIT)
                    .until(() -> budget.usedBytes() == LongQuery.HEAP_FACTOR * 100_000L);
        }
    }

    @Test
    void aFullBudgetRejectsOnlyLongQueries() throws IOException {
        try (MemoryBudget.Share others = budget.share();
                var connection = new RawConnection(server.uri("/"))) {
            others.grow(budget.bytesMax() - 50_000);
            Response rejected = connection.send(search(value(100_000))).receive();
            assertThat(rejected.status()).isEqualTo(429);
            assertThat(rejected.headers()).containsKey("retry-after");
            assertThat(connection.send(get(head("1"))).receive().status()).isEqualTo(200);
        }
    }

    /** The error for a value of n that is not a number quotes the value. */
    private static String head(String n) {
        return "/head_binary?database_name=d&collection_name=c&n=" + n;
    }

    private static String search(String where) {
        return "POST /search_binary?database_name=d&collection_name=c&dim=1&where="
                + where
                + " HTTP/1.1\r\nHost: db\r\nContent-Length: 4\r\n\r\n0000";
    }

    /** Returns text that does not repeat, so that lost or reordered bytes show. */
    private static String value(int length) {
        var text = new StringBuilder();
        while (text.length() < length) text.append('x').append(text.length());
        return text.substring(0, length);
    }

    private static String withHeader(String header) {
        return "POST /add HTTP/1.1\r\nHost: db\r\nContent-Type: application/json\r\n"
                + header
                + "\r\n\r\n";
    }

    private static Response exchange(String request) throws IOException {
        try (var connection = new RawConnection(server.uri("/"))) {
            return connection.send(request).receive();
        }
    }
}
