package io.lynse.coordinator.shardclient.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicInteger;

class LocalChannelsTest {

    @Test
    void onlyTheMembersOfTheLocalHostShareItsInProcessChannel() {
        var opened = new AtomicInteger();
        var local =
                new LocalChannels(
                        NodeAddress.parse("grpc://127.0.0.1:1"),
                        () -> InProcessChannelBuilder.forName("host-" + opened.incrementAndGet()));
        try (var clients = ShardClients.create(null, Tls.NONE, local)) {
            clients.at("grpc://127.0.0.1:2/g00-1");
            assertThat(opened).hasValue(0);

            clients.at("grpc://127.0.0.1:1/g00-2");
            clients.at("grpc://127.0.0.1:1/g01-3");
            assertThat(opened).hasValue(1);
        }
    }
}
