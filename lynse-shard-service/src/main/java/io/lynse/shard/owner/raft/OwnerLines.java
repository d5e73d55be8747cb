package io.lynse.shard.owner.raft;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** One channel to each other metadata owner, shared by Raft and the leader monitor. The channels are therefore already open when an election starts, which is when latency matters most. This class is thread-safe. */
public final class OwnerLines implements AutoCloseable {

    /** The interval between connection attempts. The default backoff of gRPC grows to two minutes. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private record Line(ManagedChannel channel, AtomicLong retriedAt) {}

    private final Function<String, ManagedChannel> connect;
    private final LongSupplier nanos;
    private final Map<String, Line> lines = new ConcurrentHashMap<>();

    /**
     * Creates an empty set of channels.
     *
     * @param connect opens an authenticated channel to {@code host:port}, which connects on its first call
     * @param nanos a clock like {@link System#nanoTime}
     */
    public OwnerLines(Function<String, ManagedChannel> connect, LongSupplier nanos) {
        this.connect = connect;
        this.nanos = nanos;
    }

    /**
     * Returns the channel to an owner. The caller must not close it.
     *
     * @param address {@code host:port}
     */
    public ManagedChannel to(String address) {
        return line(address).channel;
    }

    /** Returns whether the channel is connected, and starts connecting it if not. Call this often, because nothing else keeps an idle channel open. */
    public boolean stands(String address) {
        Line line = line(address);
        ConnectivityState state = line.channel.getState(true);
        long now = nanos.getAsLong();
        long last = line.retriedAt.get();
        if (state == ConnectivityState.TRANSIENT_FAILURE && now - last >= RETRY.toNanos() && line.retriedAt.compareAndSet(last, now)) line.channel.resetConnectBackoff();
        return state == ConnectivityState.READY;
    }

    /** Closes the channel to an address that is no longer used. A later request for it opens a new one. */
    void drop(String address) {
        Line line = lines.remove(address);
        if (line != null) line.channel.shutdown();
    }

    private Line line(String address) {
        return lines.computeIfAbsent(address, _ -> new Line(connect.apply(address), new AtomicLong(nanos.getAsLong())));
    }

    @Override
    public void close() {
        lines.values().forEach(line -> line.channel.shutdownNow());
    }
}
