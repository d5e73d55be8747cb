package io.lynse.coordinator.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.lynse.model.request.Deadline;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.net.ssl.SSLContext;

class ForwarderIT {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noConnectionIsReused(boolean leaderCloses) throws Exception {
        var clientPorts = new CopyOnWriteArrayList<Integer>();
        HttpServer leader = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        leader.createContext(
                "/",
                exchange -> {
                    clientPorts.add(exchange.getRemoteAddress().getPort());
                    if (leaderCloses) exchange.getResponseHeaders().set("Connection", "close");
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        leader.start();
        String uri = "http://127.0.0.1:" + leader.getAddress().getPort();
        var request = new Forwarder.Request("POST", "/create_database", Map.of(), new byte[0]);
        Deadline deadline = Deadline.after(Duration.ofMinutes(1));

        try (var forwarder = new Forwarder(SSLContext.getDefault())) {
            try {
                for (int i = 0; i < 2; i++)
                    assertThat(forwarder.forward(uri, request, deadline)).isPresent();
            } finally {
                leader.stop(0);
            }
            assertThat(clientPorts).hasSize(2).doesNotHaveDuplicates();
            assertThat(forwarder.forward(uri, request, deadline)).as("not executed").isEmpty();
        }
    }
}
