package io.lynse.shard.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class OwnerChannelsTest {

    private final AtomicLong now = new AtomicLong();
    private final FakeChannel channel = new FakeChannel();
    private int opened;
    private final OwnerChannels channels =
            new OwnerChannels(
                    _ -> {
                        opened++;
                        return channel;
                    },
                    now::get);

    /** No other traffic uses the channel before an election. */
    @Test
    void reconnectsToUnreachableOwnerOncePerSecond() {
        channel.state = ConnectivityState.TRANSIENT_FAILURE;
        for (int i = 0; i <= 100; i++) { // over 5 s
            assertThat(channels.ensureConnected("owner:1")).isFalse();
            now.addAndGet(Duration.ofMillis(50).toNanos());
        }
        assertThat(channel.retries).isEqualTo(5);
    }

    @Test
    void connectsBeforeFirstCall() {
        assertThat(channels.ensureConnected("owner:1")).isFalse();
        assertThat(channel.state).isEqualTo(ConnectivityState.CONNECTING);
    }

    @Test
    void connectedChannelIsNotReset() {
        channel.state = ConnectivityState.READY;
        assertThat(channels.ensureConnected("owner:1")).isTrue();
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(channels.ensureConnected("owner:1")).isTrue();
        assertThat(channel.retries).isZero();
    }

    @Test
    void reportsEachDisconnectionOnce() {
        var reports = new AtomicLong();
        for (int disconnections = 1; disconnections <= 2; disconnections++) {
            channels.whenDisconnected("owner:1", reports::incrementAndGet);
            channels.whenDisconnected("owner:1", reports::incrementAndGet);
            channel.listeners.forEach(Runnable::run);
            channel.listeners.clear();
            assertThat(reports).hasValue(disconnections);
        }
    }

    @Test
    void droppedChannelIsClosedAndReopenedOnDemand() {
        channels.channelTo("owner:1");
        channels.drop("owner:1");
        assertThat(channel.isShutdown()).isTrue();
        channels.channelTo("owner:1");
        assertThat(opened).isEqualTo(2);
    }

    private static final class FakeChannel extends ManagedChannel {

        private ConnectivityState state = ConnectivityState.IDLE;
        private int retries;
        private boolean closed;
        private final List<Runnable> listeners = new ArrayList<>();

        @Override
        public void notifyWhenStateChanged(ConnectivityState source, Runnable listener) {
            listeners.add(listener);
        }

        @Override
        public ConnectivityState getState(boolean requestConnection) {
            if (requestConnection && state == ConnectivityState.IDLE) {
                state = ConnectivityState.CONNECTING;
            }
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
            closed = true;
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return closed;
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
