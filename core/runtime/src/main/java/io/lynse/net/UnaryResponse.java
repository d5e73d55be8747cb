package io.lynse.net;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * Completes a future when a unary gRPC call ends. With a direct executor, the caller's thread then
 * wakes once. A blocking stub wakes it for each event of the call.
 */
public final class UnaryResponse<R> implements StreamObserver<R> {
    private final CompletableFuture<R> future = new CompletableFuture<>();
    private @Nullable R response;

    /** Returns the response, or the call's {@link io.grpc.StatusRuntimeException}. */
    public CompletableFuture<R> future() {
        return future;
    }

    @Override
    public void onNext(R message) {
        response = message;
    }

    @Override
    public void onError(Throwable failure) {
        future.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        if (response != null) future.complete(response);
        else onError(Status.INTERNAL.withDescription("no response").asRuntimeException());
    }
}
