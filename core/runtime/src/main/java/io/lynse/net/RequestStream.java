package io.lynse.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Sends the requests of a unary method as messages of one long call, because starting a call costs
 * more than a heartbeat itself. A call carries one request at a time.
 *
 * <p>If the long call fails, the request is repeated as a unary call in the remaining time. That
 * serves peers without the streaming method, and gives each failure its usual status. A request
 * must therefore be safe to repeat. Thread-safe.
 */
public final class RequestStream<Q, R> {
    /** The peer checks the API key only at the start of a call. */
    private static final Duration CALL_LIFETIME = Duration.ofMinutes(1);

    /** How long requests use unary calls after a failure. */
    private static final Duration BACKOFF = Duration.ofSeconds(10);

    /** A virtual thread could wait behind CPU-bound requests. */
    private static final CallOptions ON_TRANSPORT_THREAD =
            CallOptions.DEFAULT.withExecutor(Runnable::run);

    private final Channel channel;
    private final MethodDescriptor<Q, R> unary;
    private final MethodDescriptor<Q, R> streaming;

    /** A sender takes the call from here, and so has exclusive use of it. */
    private final AtomicReference<@Nullable Call> unused = new AtomicReference<>();

    private volatile Deadline backoffEnd = Deadline.after(0, TimeUnit.NANOSECONDS);

    public RequestStream(
            Channel channel, MethodDescriptor<Q, R> unary, MethodDescriptor<Q, R> streaming) {
        this.channel = channel;
        this.unary = unary;
        this.streaming = streaming;
    }

    /**
     * Sends a request without blocking.
     *
     * @return a future that completes on a transport or timer thread; {@link Status#fromThrowable}
     *     gives the status of a failure
     */
    public CompletableFuture<R> send(Q request, Duration timeout) {
        if (!backoffEnd.isExpired()) return sendUnary(request, timeout);
        long startNanos = System.nanoTime();
        Call open = unused.getAndSet(null);
        Call call = open == null || open.failure != null ? new Call() : open;
        return call.send(request)
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .handle((response, failure) -> {
                    if (failure == null) return release(call, response);
                    if (failure instanceof TimeoutException) return abandon(call, timeout);
                    backoffEnd = Deadline.after(BACKOFF.toNanos(), TimeUnit.NANOSECONDS);
                    return sendUnary(request, timeout.minusNanos(System.nanoTime() - startNanos));
                })
                .thenCompose(Function.identity());
    }

    /** Like {@link #send}, but in a call of its own. */
    public CompletableFuture<R> sendUnary(Q request, Duration timeout) {
        var response = new UnaryResponse<R>();
        ClientCalls.asyncUnaryCall(newCall(unary, timeout), request, response);
        return response.future();
    }

    private CompletableFuture<R> release(Call call, R response) {
        if (!unused.compareAndSet(null, call)) call.cancel();
        return CompletableFuture.completedFuture(response);
    }

    /** Ends the call, so that its late response is not taken for that of the next request. */
    private CompletableFuture<R> abandon(Call call, Duration timeout) {
        call.cancel();
        return CompletableFuture.failedFuture(
                Status.DEADLINE_EXCEEDED
                        .withDescription("no response in " + timeout.toMillis() + " ms")
                        .asRuntimeException());
    }

    private ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, Duration timeout) {
        return channel.newCall(
                method,
                ON_TRANSPORT_THREAD.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    private final class Call implements StreamObserver<R> {
        private volatile CompletableFuture<R> pending = new CompletableFuture<>();
        private volatile @Nullable Throwable failure;
        private final ClientCall<Q, R> call = newCall(streaming, CALL_LIFETIME);
        private final StreamObserver<Q> requests = ClientCalls.asyncBidiStreamingCall(call, this);

        CompletableFuture<R> send(Q request) {
            var response = new CompletableFuture<R>();
            pending = response;
            Throwable ended = failure;
            if (ended == null) requests.onNext(request);
            else response.completeExceptionally(ended);
            return response;
        }

        void cancel() {
            call.cancel("the caller no longer uses this call", null);
        }

        @Override
        public void onNext(R response) {
            pending.complete(response);
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
            pending.completeExceptionally(cause);
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE.asRuntimeException());
        }
    }
}
