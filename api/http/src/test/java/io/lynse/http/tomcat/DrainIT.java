package io.lynse.http.tomcat;

import static io.lynse.http.tomcat.RawConnection.get;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.http.TestServer;
import io.lynse.http.tomcat.RawConnection.Response;
import io.lynse.net.TcpProbe;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

/**
 * Tests that a stopping server completes the requests on its open connections and asks clients to
 * disconnect.
 */
class DrainIT {

    private static final String BODY = "{\"database_name\":\"d\"}";

    @Test
    void servesARequestOnAKeptAliveConnectionWithConnectionClose() throws Exception {
        var server =
                new TestServer(
                        new InMemoryDatabases(false), Map.of("lynse.http.drain-timeout", "5m"));
        URI root = server.uri("/");
        try (var connection = new RawConnection(root)) {
            assertThat(connection.send(get("/healthz")).receive().headers())
                    .doesNotContainKey("connection");
            Thread stopping = Thread.ofVirtual().start(server::close);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> TcpProbe.isRefused(root.getHost(), root.getPort()));

            assertLastResponse(connection.send(get("/list_databases")));
            stopping.join();
        }
    }

    @Test
    void closesIdleConnectionsAfterTheTimeoutAndFinishesRunningRequests() throws Exception {
        var server =
                new TestServer(
                        new InMemoryDatabases(false), Map.of("lynse.http.drain-timeout", "3s"));
        try (var idle = new RawConnection(server.uri("/"));
                var busy = new RawConnection(server.uri("/"))) {
            assertThat(idle.send(get("/healthz")).receive().status()).isEqualTo(200);
            busy.send(
                    "POST /create_database HTTP/1.1\r\n"
                            + "Host: db\r\n"
                            + "Content-Type: application/json\r\n"
                            + "Expect: 100-continue\r\n"
                            + "Content-Length: "
                            + BODY.length()
                            + "\r\n\r\n");
            assertThat(busy.receive().status()).isEqualTo(100);
            Thread stopping = Thread.ofVirtual().start(server::close);

            assertThat(idle.isClosedByServer()).isTrue();
            assertLastResponse(busy.send(BODY));
            stopping.join();
        }
    }

    private static void assertLastResponse(RawConnection connection) throws IOException {
        Response response = connection.receive();
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.headers()).containsEntry("connection", "close");
        assertThat(connection.isClosedByServer()).isTrue();
    }
}
