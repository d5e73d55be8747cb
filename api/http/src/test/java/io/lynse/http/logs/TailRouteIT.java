package io.lynse.http.logs;

import static io.lynse.http.logs.LogTestServer.assertError;
import static io.lynse.http.logs.LogTestServer.encoded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The server would wait an hour for a session, so a session that delays its stop fails a test. */
@Timeout(120)
class TailRouteIT {

    private static final String LARGE_ITEM = "{\"event\":\"" + "x".repeat(100_000) + "\"}";

    private final LogTestServer server =
            new LogTestServer(
                    Map.of(
                            "spring.lifecycle.timeout-per-shutdown-phase",
                            "1h",
                            "server.tomcat.connection-timeout",
                            "1h"));

    /** Uses HTTP/1.0, so that the response is not chunked. */
    private final class TailClient implements AutoCloseable {
        final Socket socket = new Socket();
        final BufferedReader in;
        final List<String> headers = new ArrayList<>();

        TailClient(String parameters) throws IOException {
            URI uri = server.http.uri("/");
            socket.setReceiveBufferSize(8192);
            socket.setSoTimeout(60_000);
            socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()));
            socket.getOutputStream()
                    .write(
                            ("GET /api/v1/tail?" + parameters + " HTTP/1.0\r\n\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
            in =
                    new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            in.lines().takeWhile(line -> !line.isEmpty()).forEach(headers::add);
        }

        /** Returns the next message other than a heartbeat, as its name and its data. */
        String next() throws IOException {
            String name = in.readLine().substring("event: ".length());
            String data = in.readLine().substring("data: ".length());
            assertThat(in.readLine()).isEmpty();
            return name.equals("heartbeat") ? next() : name + " " + data;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void sendsStoredMatchesThenLiveOnesAndClosesWhenTheServerStops() throws IOException {
        server.ingest("[{\"event\":\"hit 1\"},{\"event\":\"hit 2\"},{\"event\":\"miss\"}]");
        try (var client = new TailClient("count=1&q=" + encoded("hit | table _raw"))) {
            assertThat(client.headers)
                    .contains(
                            "Content-Type: text/event-stream",
                            "Cache-Control: no-cache",
                            "X-Accel-Buffering: no");
            assertThat(client.next()).isEqualTo("result {\"_raw\":\"hit 2\"}");
            assertThat(client.next()).isEqualTo("catchup_done {\"count\":1}");
            server.ingest("[{\"event\":\"miss\"},{\"event\":\"late hit\",\"time\":1000}]");
            assertThat(client.next()).isEqualTo("result {\"_raw\":\"late hit\"}");
            server.http.close();
            assertThat(client.next()).isEqualTo("close {\"reason\":\"server_shutdown\"}");
        }
    }

    @Test
    void aPipelinedRequestIsServedAfterTheSession() throws IOException {
        URI uri = server.http.uri("/");
        try (var socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.setSoTimeout(60_000);
            var out = new PrintStream(socket.getOutputStream(), true, StandardCharsets.UTF_8);
            var in =
                    new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            out.print(
                    "GET /api/v1/tail?q=" + encoded("| head 2") + " HTTP/1.1\r\nHost: db\r\n\r\n");
            assertThat(in.lines().anyMatch("event: catchup_done"::equals)).isTrue();

            out.print("GET /healthz HTTP/1.1\r\nHost: db\r\nConnection: close\r\n\r\n");
            // The session checks its connection between the two results.
            for (int i = 0; i < 2; i++) {
                server.ingest("[{\"event\":\"hit\"}]");
                assertThat(in.lines().anyMatch("event: result"::equals)).isTrue();
            }

            assertThat(in.lines().map(String::strip))
                    .containsSubsequence("event: close", "HTTP/1.1 200");
        }
    }

    @Test
    void sessionBeyondTheLimitIsRejectedUntilAClientLeaves() throws Exception {
        var clients = new ArrayList<TailClient>();
        for (int i = 0; i < TailRoute.SESSIONS_MAX; i++) clients.add(new TailClient(""));
        assertThat(clients).allMatch(client -> client.headers.getFirst().contains("200"));
        assertError(server.http.get("/api/v1/tail"), 429, "TOO_MANY_REQUESTS");
        for (TailClient client : clients) client.close();
        server.awaitGauge("lynse.tail.sessions", 0);
        try (var client = new TailClient("")) {
            assertThat(client.next()).isEqualTo("catchup_done {\"count\":0}");
        }
    }

    @Test
    void slowReaderLosesNothingAndStalledReaderDoesNotBlockTheStop() throws IOException {
        try (var slow = new TailClient("q=" + encoded("| head 120"));
                var stalled = new TailClient("")) {
            assertThat(slow.next()).startsWith("catchup_done");
            assertThat(stalled.next()).startsWith("catchup_done");
            // These 12 MB exceed the socket buffers.
            for (int i = 0; i < 12; i++)
                server.ingest(Collections.nCopies(10, LARGE_ITEM).toString());
            for (int i = 0; i < 120; i++) assertThat(slow.next()).startsWith("result");
            assertThat(slow.next()).isEqualTo("close {\"reason\":\"query_complete\"}");
            server.http.close();
        }
    }
}
