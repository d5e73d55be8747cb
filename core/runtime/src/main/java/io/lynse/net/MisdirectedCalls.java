package io.lynse.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Handles gRPC calls that an outdated DNS record has led to the wrong node. The node rejects the
 * call, and the caller resolves the name again. Otherwise, the caller would keep the connection for
 * as long as the wrong node runs.
 */
public final class MisdirectedCalls {

    private static final Metadata.Key<String> MISDIRECTED =
            Metadata.Key.of("lynse-misdirected", Metadata.ASCII_STRING_MARSHALLER);

    private MisdirectedCalls() {}

    /** Returns an interceptor that rejects the calls for other nodes. */
    public static ServerInterceptor rejectedBy(NodeHostName own) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                LynseError error = own.rejectionOf(call.getAuthority());
                if (error == null) return next.startCall(call, headers);
                StatusRuntimeException rejection = GrpcErrors.toGrpc(error);
                Metadata trailers =
                        Objects.requireNonNullElseGet(rejection.getTrailers(), Metadata::new);
                trailers.put(MISDIRECTED, "true");
                call.close(rejection.getStatus(), trailers);
                return new ServerCall.Listener<>() {};
            }
        };
    }

    /** Builds a channel that opens another connection after a misdirected call. */
    public static ManagedChannel buildReconnecting(ManagedChannelBuilder<?> builder) {
        var reconnector = new Reconnector();
        ManagedChannel channel = builder.intercept(reconnector).build();
        reconnector.channel = channel;
        return channel;
    }

    private static final class Reconnector implements ClientInterceptor {
        private volatile @Nullable ManagedChannel channel;

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(reconnectOnRejection(listener), headers);
                }
            };
        }

        private <R> ClientCall.Listener<R> reconnectOnRejection(ClientCall.Listener<R> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (trailers.containsKey(MISDIRECTED))
                        Objects.requireNonNull(channel).enterIdle();
                    super.onClose(status, trailers);
                }
            };
        }
    }
}
