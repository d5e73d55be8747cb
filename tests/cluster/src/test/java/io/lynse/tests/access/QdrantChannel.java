package io.lynse.tests.access;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Sends any bytes to the gRPC port of the Qdrant-compatible API. It never retries a call. */
public record QdrantChannel(ManagedChannel channel) implements AutoCloseable {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(byte[] value) {
                    return new ByteArrayInputStream(value);
                }

                @Override
                public byte[] parse(InputStream stream) {
                    try {
                        return stream.readAllBytes();
                    } catch (IOException unreadable) {
                        throw new UncheckedIOException(unreadable);
                    }
                }
            };

    public static QdrantChannel at(int port) {
        return at(port, InsecureChannelCredentials.create());
    }

    static QdrantChannel at(int port, ChannelCredentials credentials) {
        return new QdrantChannel(
                Grpc.newChannelBuilderForAddress("127.0.0.1", port, credentials)
                        .disableRetry()
                        .build());
    }

    /** Returns the response. An empty key sends no header. */
    byte[] call(String method, String key, byte[] request, CallOptions options) {
        var headers = new Metadata();
        if (!key.isEmpty())
            headers.put(Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER), key);
        Channel keyed =
                ClientInterceptors.intercept(
                        channel, MetadataUtils.newAttachHeadersInterceptor(headers));

        return ClientCalls.blockingUnaryCall(
                keyed, descriptor(method), options.withDeadlineAfter(2, TimeUnit.MINUTES), request);
    }

    /** Sends only the headers of a call. */
    ClientCall<byte[], byte[]> start(String method, String key, Consumer<Status> onClose) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER), key);
        // A unary call would hold its headers back until the message is sent.
        ClientCall<byte[], byte[]> call =
                channel.newCall(
                        descriptor(method).toBuilder()
                                .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
                                .build(),
                        CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        onClose.accept(status);
                    }
                },
                headers);
        call.request(1);
        return call;
    }

    private static MethodDescriptor<byte[], byte[]> descriptor(String method) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(method)
                .build();
    }

    Status.Code status(String method, String key, byte[] request, CallOptions options) {
        try {
            var _ = call(method, key, request, options);
            return Status.Code.OK;
        } catch (StatusRuntimeException failed) {
            return failed.getStatus().getCode();
        }
    }

    public Status.Code status(String method, String key, byte[] request) {
        return status(method, key, request, CallOptions.DEFAULT);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
