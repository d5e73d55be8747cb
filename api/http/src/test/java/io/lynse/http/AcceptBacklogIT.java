package io.lynse.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.InMemoryDatabases;

import org.junit.jupiter.api.Test;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Map;

/**
 * Tests a burst of more connections than the server can accept at once. The test server accepts one
 * at a time.
 */
class AcceptBacklogIT {

    /**
     * More than Tomcat's default accept backlog of 100, but within the backlog limit of any kernel.
     */
    private static final int CLIENTS = 120;

    private static final int CONNECT_MILLIS = 10_000;

    private static final byte[] REQUEST =
            "GET / HTTP/1.1\r\nHost: test\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    @Test
    void servesClientsThatConnectWhileServerIsBusy() throws IOException {
        var clients = new ArrayList<Socket>();
        try (var server =
                new TestServer(
                        new InMemoryDatabases(false), Map.of("server.tomcat.max-connections", 1))) {
            URI root = server.uri("/");
            for (int client = 0; client < CLIENTS; client++) {
                var socket = new Socket();
                clients.add(socket);
                socket.connect(
                        new InetSocketAddress(root.getHost(), root.getPort()), CONNECT_MILLIS);
            }
            for (Socket socket : clients) {
                socket.getOutputStream().write(REQUEST);
                assertThat(statusLine(socket)).isEqualTo("HTTP/1.1 200 ");
                socket.close(); // lets the server accept the next connection
            }
        } finally {
            for (Socket socket : clients) socket.close();
        }
    }

    private static String statusLine(Socket socket) throws IOException {
        return new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                .readLine();
    }
}
