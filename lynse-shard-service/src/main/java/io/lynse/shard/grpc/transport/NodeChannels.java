package io.lynse.shard.grpc.transport;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.model.cluster.HostedUri;
import io.lynse.net.FlowControl;
import io.lynse.net.MisdirectedCalls;
import io.lynse.tls.Tls;
import io.lynse.wire.MessageLimits;
import io.netty.channel.ChannelOption;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Creates gRPC channels to other nodes. */
public final class NodeChannels {

    /** The header that selects one of the members behind a host's port. */
    public static final Metadata.Key<String> MEMBER =
            Metadata.Key.of(HostedUri.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    // An unreachable machine never responds.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);
    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(3);

    /**
     * gRPC keeps the sent messages of a call for a retry until the server responds, by default up
     * to 1 MiB. A replication stream gets no response, and its heartbeats are much larger on the
     * heap.
     */
    private static final int RETRY_BUFFER_BYTES_MAX = 16 << 10;

    private NodeChannels() {}

    /**
     * Returns {@code host:port} of a node's gRPC listener. A {@link HostedUri} names that port. For
     * any other URI, it is derived from the HTTP port.
     *
     * @param uri the URI of a member or metadata owner, as stored in the metadata
     * @throws IllegalArgumentException if the URI lacks a host or port
     */
    public static String address(String uri) {
        Optional<HostedUri> hosted = HostedUri.parse(uri);
        if (hosted.isPresent()) return hosted.get().address();
        URI parsed = URI.create(uri);
        if (parsed.getHost() == null || parsed.getPort() < 0) {
            throw new IllegalArgumentException("node address must have a host and a port: " + uri);
        }
        return parsed.getHost() + ":" + GrpcPort.of(parsed.getPort());
    }

    /**
     * Returns a view of the channel that adds the member header, if the URI names a hosted member.
     */
    public static Channel toMember(Channel channel, String uri) {
        String member = HostedUri.parse(uri).map(HostedUri::member).orElse("");
        if (member.isEmpty()) return channel;
        var headers = new Metadata();
        headers.put(MEMBER, member);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Escapes the brackets of an IPv6 address, which are not allowed in a URI path. */
    static String target(String address) {
        return "dns:///" + address.replace("[", "%5B").replace("]", "%5D");
    }

    /**
     * Returns a factory of channels to the gRPC {@code host:port} of other nodes. A channel
     * connects on its first call.
     *
     * @param apiKey sent with every call, or null
     * @param tls the TLS settings; if this node has a certificate, all nodes of its cluster are
     *     assumed to have one
     */
    public static Function<String, ManagedChannel> factory(@Nullable String apiKey, Tls tls) {
        ChannelCredentials credentials =
                tls.hasCertificate() ? tls.client() : InsecureChannelCredentials.create();
        return address -> {
            var builder =
                    NettyChannelBuilder.forTarget(target(address), credentials)
                            .withOption(
                                    ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                    Math.toIntExact(CONNECT_TIMEOUT.toMillis()))
                            .perRpcBufferLimit(RETRY_BUFFER_BYTES_MAX)
                            .maxInboundMessageSize(MessageLimits.REPLY_BYTES_MAX)
                            .maxInboundMetadataSize(MessageLimits.TRAILER_BYTES_MAX)
                            .proxyDetector(_ -> null) // Ignores https.proxyHost.
                            .flowControlWindow(FlowControl.WINDOW_BYTES)
                            .keepAliveTime(KEEP_ALIVE.toSeconds(), TimeUnit.SECONDS)
                            .keepAliveTimeout(KEEP_ALIVE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            // Channels between metadata owners are idle until an election, and must
                            // work then.
                            .keepAliveWithoutCalls(true);
            if (apiKey != null) {
                var headers = new Metadata();
                headers.put(AUTHORIZATION, "Bearer " + apiKey);
                builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
            }
            return tls.reconnectOnRenewal(MisdirectedCalls.buildReconnecting(builder));
        };
    }
}
