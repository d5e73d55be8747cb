package io.lynse.coordinator.shardclient;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.lynse.coordinator.shardclient.control.HostClient;
import io.lynse.coordinator.shardclient.transport.HttpChannel;
import io.lynse.coordinator.shardclient.transport.LocalChannels;
import io.lynse.coordinator.shardclient.transport.NodeTransports;
import io.lynse.net.FlowControl;
import io.lynse.net.MisdirectedCalls;
import io.lynse.tls.Tls;
import io.lynse.wire.MessageLimits;
import io.netty.channel.ChannelOption;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Holds one client per address and one gRPC channel per process, so the members of a host share a
 * connection. Clients are created on first use. Thread-safe.
 */
public final class ShardClients implements AutoCloseable {

    /** Short, so that calls quickly detect both that a port is closed and that it is open again. */
    private static final int CONNECT_MILLIS_MAX = 2000;

    /**
     * Idle time before a keepalive ping. If the ping times out, the connection is closed and its
     * pending calls fail.
     */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(5);

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<String, ShardClient> clients = new ConcurrentHashMap<>();

    // By process address.
    @GuardedBy("this")
    private final Map<NodeAddress, ManagedChannel> channels = new HashMap<>();

    private final Function<NodeAddress, ManagedChannel> channelFactory;
    private final HttpChannel.Resources http;
    private final @Nullable LocalChannels local;
    private volatile Consumer<String> connectionLostListener = _ -> {};

    private ShardClients(
            Function<NodeAddress, ManagedChannel> channelFactory,
            HttpChannel.Resources http,
            @Nullable LocalChannels local) {
        this.local = local;
        this.channelFactory = channelFactory;
        this.http = http;
    }

    /**
     * Creates clients that connect over the network.
     *
     * @param apiKey sent with every call, or null for none
     * @param tls the trust settings for verifying node certificates
     */
    public static ShardClients overNetwork(@Nullable String apiKey, Tls tls) {
        return create(apiKey, tls, null);
    }

    /**
     * Like {@link #overNetwork}, but calls to the local host, if there is one, stay in the process.
     */
    public static ShardClients create(
            @Nullable String apiKey, Tls tls, @Nullable LocalChannels local) {
        // A channel runs callbacks after its shutdown, so this executor never rejects a task.
        Executor callbacks = Thread::startVirtualThread;
        return new ShardClients(
                node -> {
                    LocalChannels own = local != null && local.host().equals(node) ? local : null;
                    ManagedChannelBuilder<?> builder =
                            own != null ? own.builder().get() : networkChannel(node, tls);
                    builder.executor(callbacks);
                    if (apiKey != null) builder.intercept(bearerTokenInterceptor(apiKey));
                    return own != null
                            ? builder.build()
                            : tls.reconnectOnRenewal(MisdirectedCalls.buildReconnecting(builder));
                },
                HttpChannel.Resources.create(apiKey, tls),
                local);
    }

    private static NettyChannelBuilder networkChannel(NodeAddress node, Tls tls) {
        return NettyChannelBuilder.forAddress(
                        node.host(),
                        node.grpcPort(),
                        node.secure() ? tls.client() : InsecureChannelCredentials.create())
                .proxyDetector(_ -> null) // Ignores https.proxyHost.
                .flowControlWindow(FlowControl.WINDOW_BYTES)
                .keepAliveTime(KEEP_ALIVE.toSeconds(), TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .maxInboundMessageSize(MessageLimits.REPLY_BYTES_MAX)
                .maxInboundMetadataSize(MessageLimits.TRAILER_BYTES_MAX);
    }

    /** Creates clients on custom channels, for tests. */
    public static ShardClients overChannels(Function<NodeAddress, ManagedChannel> channels) {
        return new ShardClients(channels, HttpChannel.Resources.create(null, Tls.NONE), null);
    }

    /**
     * Returns the client for a node.
     *
     * @param uri the member's URI, as written in the cluster image
     */
    public ShardClient at(String uri) {
        ShardClient known = clients.get(uri);
        return known != null ? known : createClient(uri);
    }

    /**
     * Returns the client for a host's own service.
     *
     * @throws IllegalArgumentException if the URI is not a {@code grpc://} or {@code grpcs://} URI
     */
    public HostClient host(String hostUri) {
        ShardClient client = at(hostUri);
        if (!client.address().isHosted()) {
            throw new IllegalArgumentException(
                    "'"
                            + hostUri
                            + "' is not the URI of a host: expected grpc://HOST:PORT or"
                            + " grpcs://HOST:PORT");
        }
        return client.host();
    }

    private synchronized ShardClient createClient(String uri) {
        ShardClient known = clients.get(uri);
        if (known != null) return known;
        NodeAddress address = NodeAddress.parse(uri);
        ManagedChannel channel = channels.computeIfAbsent(address.process(), this::openChannel);
        String member = address.member();
        var client =
                new ShardClient(
                        address,
                        member == null
                                ? NodeTransports.toShardNode(
                                        channel, new HttpChannel(address, http))
                                : NodeTransports.toHosted(channel, member),
                        local != null && local.host().equals(address.process()) ? local : null);
        clients.put(uri, client);
        return client;
    }

    private ManagedChannel openChannel(NodeAddress process) {
        ManagedChannel channel = channelFactory.apply(process);
        watchConnection(process, channel);
        return channel;
    }

    /**
     * Discards the clients whose URI matches, and closes each channel that has no client left.
     * Calls in progress can complete.
     */
    public synchronized void removeIf(Predicate<String> uris) {
        if (!clients.keySet().removeIf(uris)) return;
        var unused = new HashSet<>(channels.keySet());
        clients.values().forEach(client -> unused.remove(client.address().process()));
        unused.forEach(process -> Objects.requireNonNull(channels.remove(process)).shutdown());
    }

    /**
     * Sets the listener for lost connections.
     *
     * @param listener receives a node's address as soon as a connection to it closes, even if no
     *     call is in progress; for a host, receives the address of each member; must not block
     */
    public void onConnectionLost(Consumer<String> listener) {
        connectionLostListener = listener;
    }

    private void watchConnection(NodeAddress process, ManagedChannel channel) {
        ConnectivityState state = channel.getState(false);
        if (state == ConnectivityState.SHUTDOWN) return;
        channel.notifyWhenStateChanged(
                state,
                () -> {
                    if (state == ConnectivityState.READY) reportConnectionLost(process);
                    watchConnection(process, channel);
                });
    }

    private void reportConnectionLost(NodeAddress process) {
        clients.forEach((uri, client) -> {
            NodeAddress address = client.address();
            boolean isHost = address.isHosted() && address.equals(process);
            if (!isHost && address.process().equals(process)) {
                connectionLostListener.accept(uri);
            }
        });
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        http.close();
    }

    private static ClientInterceptor bearerTokenInterceptor(String apiKey) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new ForwardingClientCall.SimpleForwardingClientCall<>(
                        next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> listener, Metadata headers) {
                        headers.put(AUTHORIZATION, "Bearer " + apiKey);
                        super.start(listener, headers);
                    }
                };
            }
        };
    }
}
