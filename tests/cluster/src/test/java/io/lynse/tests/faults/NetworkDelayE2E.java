package io.lynse.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lynse.testkit.process.Node;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/** Checks that the benchmarks' network delays both directions. Requires root. */
class NetworkDelayE2E {

    private static final int CONNECT_TIMEOUT_MILLIS = 60_000;

    /** The first connection also waits for ARP, which would hide a missing direction. */
    private static final int CONNECTIONS = 3;

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void aRefusedConnectionTakesAtLeastOneRoundTrip(int delayMillis) throws IOException {
        Duration delay = Duration.ofMillis(delayMillis);
        try (NamespaceNetwork network = openNetwork(delay)) {
            Node.Address unused = network.nodeAddress(0);
            var address = new InetSocketAddress(unused.host(), unused.port());
            for (int i = 0; i < CONNECTIONS; i++) {
                long start = System.nanoTime();
                try (var socket = new Socket()) {
                    assertThatThrownBy(() -> socket.connect(address, CONNECT_TIMEOUT_MILLIS))
                            .isInstanceOf(ConnectException.class);
                }
                assertThat(Duration.ofNanos(System.nanoTime() - start))
                        .isGreaterThanOrEqualTo(delay.multipliedBy(2));
            }
        }
    }

    private static NamespaceNetwork openNetwork(Duration delay) {
        try {
            return NamespaceNetwork.open(1, delay);
        } catch (IOException unsupported) {
            return abort("cannot create network namespaces: " + unsupported.getMessage());
        }
    }
}
