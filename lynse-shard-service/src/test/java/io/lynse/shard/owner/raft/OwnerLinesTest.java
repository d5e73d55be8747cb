package io.lynse.shard.owner.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OwnerLinesTest {

    private final AtomicLong now = new AtomicLong();
    private final Played channel = new Played();
    private int opened;
    private final OwnerLines lines = new OwnerLines(_ -> {
        opened++;
        return channel;
    }, now::get);

    /** No other traffic uses the channel before an election. */
    @Test
    void anOwnerThatIsAwayIsTriedOnceASecond() {
        channel.state = ConnectivityState.TRANSIENT_FAILURE;
        for (int i = 0; i <= 100; i++) { // over 5 s
            assertThat(lines.stands("owner:1")).isFalse();
            now.addAndGet(Duration.ofMillis(50).toNanos());
        }
        assertThat(channel.retries).isEqualTo(5);
    }

    @Test
    void aLineIsConnectedBeforeAnybodySaysAnythingThere() {
        assertThat(lines.stands("owner:1")).isFalse();
        assertThat(channel.state).isEqualTo(ConnectivityState.CONNECTING);
    }

    @Test
    void aLineThatStandsIsLeftAlone() {
        channel.state = ConnectivityState.READY;
        assertThat(lines.stands("owner:1")).isTrue();
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(lines.stands("owner:1")).isTrue();
        assertThat(channel.retries).isZero();
    }

    @Test
    void whereNobodyIsAnyMoreNoLineIsKept() {
        lines.to("owner:1");
        lines.drop("owner:1");
        assertThat(channel.isShutdown()).isTrue();
        lines.to("owner:1");
        assertThat(opened).isEqualTo(2);
    }

    private static final class Played extends ManagedChannel {

        private ConnectivityState state = ConnectivityState.IDLE;
        private int retries;
        private boolean shut;

        @Override
        public ConnectivityState getState(boolean requestConnection) {
            if (requestConnection && state == ConnectivityState.IDLE) state = ConnectivityState.CONNECTING;
            return state;
        }

        @Override
        public void resetConnectBackoff() {
            retries++;
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String authority() {
            return "owner:1";
        }

        @Override
        public ManagedChannel shutdown() {
            shut = true;
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return shut;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
