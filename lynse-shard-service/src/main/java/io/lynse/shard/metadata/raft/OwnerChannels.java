package io.lynse.shard.metadata.raft;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * One channel to each other metadata owner, shared by Raft and the leader monitor. The channels are
 * therefore already open when an election starts, which is when latency matters most. This class is
 * thread-safe.
 */
public final class OwnerChannels implements AutoCloseable {

    /**
     * The interval between connection attempts. The default backoff of gRPC grows to two minutes.
     */
    private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(1);

    private record Connection(
            ManagedChannel channel, AtomicLong retriedAtNanos, AtomicBoolean watched) {}

    private final Function<String, ManagedChannel> connect;
    private final LongSupplier clock;
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();

    /**
     * Creates an empty set of channels.
     *
     * @param connect opens an authenticated channel to {@code host:port}, which connects on its
     *     first call
     * @param clock a clock like {@link System#nanoTime}
     */
    public OwnerChannels(Function<String, ManagedChannel> connect, LongSupplier clock) {
        this.connect = connect;
        this.clock = clock;
    }

    /**
     * Returns the channel to an owner. The caller must not close it.
     *
     * @param address {@code host:port}
     */
    public ManagedChannel channelTo(String address) {
        return connection(address).channel;
    }

    /**
     * Returns whether the channel is connected, and starts connecting it if not. Call this often,
     * because nothing else keeps an idle channel open.
     */
    public boolean ensureConnected(String address) {
        Connection connection = connection(address);
        ConnectivityState state = connection.channel.getState(true);
        long now = clock.getAsLong();
        long last = connection.retriedAtNanos.get();
        if (state == ConnectivityState.TRANSIENT_FAILURE
                && now - last >= RECONNECT_INTERVAL.toNanos()
                && connection.retriedAtNanos.compareAndSet(last, now)) {
            connection.channel.resetConnectBackoff();
        }
        return state == ConnectivityState.READY;
    }

    /**
     * Runs the listener once, as soon as the channel is not connected. Does nothing if the channel
     * already has a listener.
     */
    public void whenDisconnected(String address, Runnable listener) {
        Connection connection = connection(address);
        if (!connection.watched.compareAndSet(false, true)) return;
        connection.channel.notifyWhenStateChanged(
                ConnectivityState.READY,
                () -> {
                    connection.watched.set(false);
                    listener.run();
                });
    }

    /**
     * Closes the channel to an address that is no longer used. A later request for it opens a new
     * one.
     */
    void drop(String address) {
        Connection connection = connections.remove(address);
        if (connection != null) connection.channel.shutdown();
    }

    private Connection connection(String address) {
        return connections.computeIfAbsent(
                address,
                _ ->
                        new Connection(
                                connect.apply(address),
                                new AtomicLong(clock.getAsLong()),
                                new AtomicBoolean()));
    }

    @Override
    public void close() {
        connections.values().forEach(connection -> connection.channel.shutdownNow());
    }
}
