package io.lynse.shard.grpc.transport;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.lynse.error.GrpcErrors;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs the handler of a call on an executor, and leaves the call's other events on the transport
 * thread. An executor for the whole call would wake a thread for the headers, the request and the
 * completion, which costs more than a heartbeat's handler.
 *
 * <p>Use it only for methods with a single request, and after all other interceptors, so that the
 * handler gets their context.
 */
public record HandlerExecutor(Executor executor) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return new Listener<>(next.startCall(call, headers), call, executor);
    }

    /** A listener is not thread-safe, so an event that arrives during the handler waits for it. */
    private static final class Listener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final Executor executor;
        private CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);

        Listener(ServerCall.Listener<Q> delegate, ServerCall<Q, ?> call, Executor executor) {
            super(delegate);
            this.call = call;
            this.executor = executor;
        }

        @Override
        public void onHalfClose() {
            delivered = CompletableFuture.runAsync(Context.current().wrap(this::handle), executor);
        }

        private void handle() {
            try {
                super.onHalfClose();
            } catch (RuntimeException | Error unexpected) {
                var error = GrpcErrors.toGrpc(Replies.error(unexpected));
                call.close(
                        error.getStatus(),
                        Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
            }
        }

        @Override
        public void onReady() {
            deliver(super::onReady);
        }

        @Override
        public void onCancel() {
            deliver(super::onCancel);
        }

        @Override
        public void onComplete() {
            deliver(super::onComplete);
        }

        private void deliver(Runnable event) {
            delivered = delivered.thenRun(Context.current().wrap(event));
        }
    }
}
