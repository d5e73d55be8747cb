package io.lynse.shard.grpc;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.lynse.http.tls.Tls;
import io.lynse.model.cluster.GrpcPort;
import io.netty.channel.ChannelOption;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Creates gRPC channels to other nodes. */
public final class NodeChannels {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    // An unreachable machine never responds.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);
    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(3);

    private NodeChannels() {}

    /**
     * Returns {@code host:port} of a node's gRPC listener, which is derived from its HTTP port.
     *
     * @param uri {@code http://host:port} or {@code https://host:port}, as stored in the metadata
     * @throws IllegalArgumentException if the URI lacks a host or port
     */
    static String address(String uri) {
        URI parsed = URI.create(uri);
        if (parsed.getHost() == null || parsed.getPort() < 0) {
            throw new IllegalArgumentException("node address must have a host and a port: " + uri);
        }
        return parsed.getHost() + ":" + GrpcPort.of(parsed.getPort());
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
            return builder.build();
        };
    }
}
