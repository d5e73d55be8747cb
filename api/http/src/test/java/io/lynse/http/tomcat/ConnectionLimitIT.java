package io.lynse.http.tomcat;

import static io.lynse.http.tomcat.RawConnection.get;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.http.TestServer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.tomcat.TomcatWebServer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A port at its connection limit. No connection times out during a test. */
class ConnectionLimitIT {
    private static final int LIMIT = 4;
    private static final String BODY = "{\"database_name\":\"d\"}";

    private static TestServer server;

    private final List<RawConnection> connections = new ArrayList<>();

    @BeforeAll
    static void start() {
        server =
                new TestServer(
                        new InMemoryDatabases(false),
                        Map.of(
                                "server.tomcat.max-connections",
                                LIMIT,
                                "server.tomcat.keep-alive-timeout",
                                "1h",
                                "server.tomcat.connection-timeout",
                                "1h"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawConnection connection : connections) connection.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void idleConnectionsDoNotBlockAHealthCheck(boolean usedOnce) throws IOException {
        RawConnection busy = startRequest();
        for (int i = 0; i < LIMIT; i++) {
            RawConnection idle = connect();
            if (usedOnce) assertThat(idle.send(get("/healthz")).receive().status()).isEqualTo(200);
        }

        assertThat(connect().send(get("/healthz")).receive().status()).isEqualTo(200);
        assertThat(busy.send(BODY).receive().status()).isEqualTo(200);
    }

    @Test
    void aResponseAtTheLimitClosesItsConnection() throws IOException {
        for (int i = 1; i < LIMIT; i++) startRequest();
        RawConnection last = startRequest();
        var protocol =
                (ApiProtocol)
                        ((TomcatWebServer) server.webServer())
                                .getTomcat()
                                .getConnector()
                                .getProtocolHandler();
        await().atMost(Duration.ofMinutes(1)).until(protocol::closesConnections);

        assertThat(last.send(BODY).receive().headers()).containsEntry("connection", "close");
    }

    private RawConnection startRequest() throws IOException {
        RawConnection busy =
                connect()
                        .send(
                                "POST /database_exists HTTP/1.1\r\n"
                                        + "Host: db\r\n"
                                        + "Content-Type: application/json\r\n"
                                        + "Expect: 100-continue\r\n"
                                        + "Content-Length: "
                                        + BODY.length()
                                        + "\r\n\r\n");
        assertThat(busy.receive().status()).isEqualTo(100);
        return busy;
    }

    private RawConnection connect() throws IOException {
        connections.add(new RawConnection(server.uri("/")));
        return connections.getLast();
    }
}
