package io.lynse.shard.grpc.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.v1.DescribeHostRequest;
import io.lynse.wire.v1.HeartbeatGrpc;
import io.lynse.wire.v1.HostReport;
import io.lynse.wire.v1.RaftMessage;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Serves the calls of {@link io.lynse.net.RequestStream}. They run on a transport thread, and must
 * not block. A failure ends the call without details, because the caller then repeats the request
 * with the unary method.
 */
public final class HeartbeatService extends HeartbeatGrpc.HeartbeatImplBase {
    private final Function<DescribeHostRequest, CompletableFuture<HostReport>> describe;
    private final Function<RaftMessage, CompletableFuture<RaftMessage>> appendEntries;
    private final Set<Call<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    /** Creates the service. Each handler runs on its executor, and may block. */
    public HeartbeatService(
            Function<DescribeHostRequest, HostReport> describe,
            Executor hostExecutor,
            Function<RaftMessage, CompletableFuture<RaftMessage>> appendEntries,
            Executor raftExecutor) {
        this.describe =
                request ->
                        CompletableFuture.supplyAsync(
                                () -> describe.apply(request),
                                Context.current().fixedContextExecutor(hostExecutor));
        this.appendEntries =
                request ->
                        CompletableFuture.completedFuture(request)
                                .thenComposeAsync(appendEntries, raftExecutor);
    }

    @Override
    public StreamObserver<DescribeHostRequest> describe(StreamObserver<HostReport> reply) {
        return open(describe, reply);
    }

    @Override
    public StreamObserver<RaftMessage> appendEntries(StreamObserver<RaftMessage> reply) {
        return open(appendEntries, reply);
    }

    private <Q, R> Call<Q, R> open(
            Function<Q, CompletableFuture<R>> handler, StreamObserver<R> reply) {
        var call = new Call<>(handler, Replies.toleratingCancel(reply));
        calls.add(call);
        if (stopping) call.end(Status.UNAVAILABLE);
        return call;
    }

    /** Ends all calls, which would otherwise get responses after the port has closed. */
    public void endCalls() {
        stopping = true;
        calls.forEach(call -> call.end(Status.UNAVAILABLE));
    }

    private final class Call<Q, R> implements StreamObserver<Q> {
        private final Function<Q, CompletableFuture<R>> handler;
        private final AtomicBoolean busy = new AtomicBoolean();

        @GuardedBy("this")
        private final ServerCallStreamObserver<R> reply;

        Call(Function<Q, CompletableFuture<R>> handler, ServerCallStreamObserver<R> reply) {
            this.handler = handler;
            this.reply = reply;
        }

        @Override
        public void onNext(Q request) {
            if (!calls.contains(this)) return;
            if (busy.getAndSet(true)) {
                end(Status.INVALID_ARGUMENT.withDescription("send one request at a time"));
                return;
            }
            var _ =
                    handler.apply(request)
                            .whenComplete((response, failure) -> {
                                if (failure == null) respond(response);
                                else end(Status.UNAVAILABLE);
                            });
        }

        private synchronized void respond(R response) {
            busy.set(false);
            if (calls.contains(this)) reply.onNext(response);
        }

        synchronized void end(Status status) {
            if (calls.remove(this)) reply.onError(status.asRuntimeException());
        }

        @Override
        public void onError(Throwable cancelled) {
            calls.remove(this);
        }

        @Override
        public synchronized void onCompleted() {
            if (calls.remove(this)) reply.onCompleted();
        }
    }
}
