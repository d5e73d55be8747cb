package io.lynse.coordinator.shardclient.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.net.HttpClients;
import io.lynse.tls.Tls;
import io.lynse.wire.GrpcWeb;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/**
 * A channel to a node's {@code Shard} service over its HTTP port ({@link GrpcWeb}). It works with
 * the same stubs as a gRPC channel.
 */
public final class HttpChannel extends Channel {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final NodeAddress node;
    private final Resources resources;

    /** The resources that all HTTP channels share. */
    public record Resources(
            HttpClient client, ScheduledExecutorService timer, @Nullable String apiKey)
            implements AutoCloseable {

        public static Resources create(@Nullable String apiKey, Tls tls) {
            var client =
                    HttpClients.builder(tls.context())
                            .connectTimeout(CONNECT_TIMEOUT)
                            // Request bodies block on this executor.
                            .executor(Executors.newVirtualThreadPerTaskExecutor())
                            .build();
            var timer =
                    new ScheduledThreadPoolExecutor(
                            1, Thread.ofPlatform().daemon().name("http-deadlines").factory());
            timer.setRemoveOnCancelPolicy(true); // most calls end long before their deadline
            return new Resources(client, timer, apiKey);
        }

        @Override
        public void close() {
            client.shutdownNow();
            timer.shutdownNow();
        }
    }

    public HttpChannel(NodeAddress node, Resources resources) {
        this.node = node;
        this.resources = resources;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        node.uri()
                                                + GrpcWeb.PATH
                                                + "/"
                                                + method.getFullMethodName()))
                        .header("Content-Type", GrpcWeb.CONTENT_TYPE);
        if (resources.apiKey() != null) {
            request.header("Authorization", "Bearer " + resources.apiKey());
        }
        return new HttpCall<>(method, options, request, resources.client(), resources.timer());
    }

    @Override
    public String authority() {
        return node.host() + ":" + node.httpPort();
    }
}
