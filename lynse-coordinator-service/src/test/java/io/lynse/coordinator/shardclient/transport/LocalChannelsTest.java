package io.lynse.coordinator.shardclient.transport;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

class LocalChannelsTest {

    @Test
    void onlyTheMembersOfTheLocalHostShareItsInProcessChannel() {
        var opened = new AtomicInteger();
        var local =
                new LocalChannels(
                        NodeAddress.parse("grpc://127.0.0.1:1"),
                        () -> InProcessChannelBuilder.forName("host-" + opened.incrementAndGet()),
                        (_, _, request, _, _) -> request);
        try (var clients = ShardClients.create(null, Tls.NONE, local)) {
            clients.at("grpc://127.0.0.1:2/g00-1");
            assertThat(opened).hasValue(0);

            clients.at("grpc://127.0.0.1:1/g00-2");
            clients.at("grpc://127.0.0.1:1/g01-3");
            assertThat(opened).hasValue(1);
        }
    }

    @Test
    void aLogQueryReachesALocalMemberWithoutTheChannel() {
        // No server listens on this channel, so a call through it would fail.
        var local =
                new LocalChannels(
                        NodeAddress.parse("grpc://127.0.0.1:1"),
                        () -> InProcessChannelBuilder.forName("no-server"),
                        (member, fence, _, _, _) ->
                                (member + " " + fence.getPrimaryEpoch()).getBytes(UTF_8));
        var fence =
                new ReadFence(
                        new ShardGroupId("g00"), new Epoch(7), ReadFence.ReadConsistency.DEFAULT);

        try (var clients = ShardClients.create(null, Tls.NONE, local)) {
            Optional<byte[]> response =
                    clients.at("grpc://127.0.0.1:1/g00-2")
                            .queryEvents(
                                    fence,
                                    new byte[1],
                                    _ -> {},
                                    Deadline.after(Duration.ofMinutes(1)));

            assertThat(response.orElseThrow()).asString(UTF_8).isEqualTo("g00-2 7");
        }
    }
}
