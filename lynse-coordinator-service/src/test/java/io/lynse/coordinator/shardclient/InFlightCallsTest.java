package io.lynse.coordinator.shardclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class InFlightCallsTest {
    private static final String NODE = "http://a:1";

    private final InFlightCalls calls = new InFlightCalls();

    @Test
    void slowCallIsReportedOnce() {
        duringCall(() -> {
            assertThat(calls.takeStalledNodes(Duration.ZERO)).containsExactly(NODE);
            assertThat(calls.takeStalledNodes(Duration.ZERO)).isEmpty();
        });
    }

    @Test
    void nodeIsNotReportedWhileItCompletesOtherCalls() {
        duringCall(() -> {
            duringCall(() -> {});
            assertThat(calls.takeStalledNodes(Duration.ZERO)).isEmpty();
            assertThat(calls.takeStalledNodes(Duration.ZERO)).containsExactly(NODE);
        });
    }

    private void duringCall(Runnable work) {
        var call =
                new InFlightCalls.Call(
                        new GroupFence(new ShardGroupId("sg0"), new Epoch(1)),
                        NODE,
                        Transport.GRPC,
                        InFlightCalls.Needs.THIS_MEMBER,
                        false);
        calls.run(
                call,
                _ -> false,
                QueryControl.NONE,
                () -> {
                    work.run();
                    return true;
                });
    }
}
