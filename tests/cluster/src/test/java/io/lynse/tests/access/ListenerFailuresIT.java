package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class ListenerFailuresIT {
    private static final String HOST = "127.0.0.1";

    @Test
    void aNodeStartsWithoutThePortsThatItCannotOpen(@TempDir Path directory) throws IOException {
        InetAddress loopback = InetAddress.getAllByName(HOST)[0];
        try (var usedUdp = new DatagramSocket(0, loopback);
                var usedTcp = new ServerSocket(0, 1, loopback)) {
            List<Integer> ports = FreePorts.find(2);
            Map<String, Object> properties =
                    Map.ofEntries(
                            Map.entry("lynse.syslog.udp", HOST + ":" + usedUdp.getLocalPort()),
                            Map.entry("lynse.syslog.tcp", HOST + ":" + ports.get(1)),
                            Map.entry("lynse.syslog.tls", "true"),
                            Map.entry(
                                    "lynse.logs.otlp-grpc-listen",
                                    HOST + ":" + usedTcp.getLocalPort()));
            URI route =
                    URI.create("http://" + HOST + ":" + ports.get(0) + "/api/v1/cluster/health");

            try (Server _ = Server.node(directory, HOST, ports.get(0), properties);
                    InputStream health = route.toURL().openStream()) {
                assertThat(health)
                        .asString(StandardCharsets.UTF_8)
                        .contains(
                                "degraded",
                                "listener_failed",
                                "--syslog-udp",
                                "--tls-certificate",
                                "--ingest-otlp-grpc-listen");
                assertThatThrownBy(() -> new Socket(loopback, ports.get(1)).close())
                        .isInstanceOf(ConnectException.class);
            }
        }
    }
}
