package io.lynse.shard.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the calls of one hosted member, so that the member can stop while the listener keeps
 * running. A call is open until its last callback has returned. Thread-safe.
 */
final class OpenCalls implements ServerInterceptor {

    /** An open call, which another thread may end. */
    interface Abortable {
        void abort(String reason);
    }

    private final String member;
    private final Set<Abortable> open = new HashSet<>();
    private boolean rejecting;

    OpenCalls(String member) {
        this.member = member;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        var tracked = new AbortableCall<>(call);
        if (!admit(tracked)) return MemberRouter.rejectAbsent(call, member);
        try {
            return new TrackingListener<>(next.startCall(tracked, headers), tracked);
        } catch (RuntimeException | Error failure) {
            remove(tracked);
            throw failure;
        }
    }

    /**
     * Tracks a call that bypasses gRPC, until it is {@linkplain #remove removed}.
     *
     * @throws LynseException Unavailable if the member is stopping
     */
    void requireAdmitted(Abortable call) {
        if (!admit(call)) throw new LynseException(MemberRouter.absent(member));
    }

    private synchronized boolean admit(Abortable call) {
        return !rejecting && open.add(call);
    }

    synchronized void remove(Abortable call) {
        open.remove(call);
        if (open.isEmpty()) notifyAll();
    }

    synchronized boolean isRejecting() {
        return rejecting;
    }

    synchronized void rejectNewCalls() {
        rejecting = true;
    }

    /**
     * Ends all open calls. The status carries no Lynse error, so callers treat it as a broken
     * connection: a write may have been appended.
     */
    void abortAll() {
        List<Abortable> calls;
        synchronized (this) {
            calls = List.copyOf(open);
        }
        calls.forEach(call -> call.abort("member " + member + " has stopped"));
    }

    /** Returns whether all calls ended before the deadline. */
    synchronized boolean awaitNone(Deadline deadline) throws InterruptedException {
        while (!open.isEmpty()) {
            if (deadline.passed()) return false;
            TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
        }
        return true;
    }

    /** A call that another thread may close. Whatever the handler sends afterwards is dropped. */
    private static final class AbortableCall<Q, R> extends SimpleForwardingServerCall<Q, R>
            implements Abortable {

        private boolean closed;
        private volatile boolean aborted;

        AbortableCall(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public synchronized void abort(String reason) {
            if (closed) return;
            aborted = true;
            close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!aborted) super.sendHeaders(headers);
        }

        @Override
        public synchronized void sendMessage(R message) {
            if (!aborted) super.sendMessage(message);
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (closed) return;
            closed = true;
            super.close(status, trailers);
        }

        @Override
        public boolean isCancelled() {
            return aborted || super.isCancelled();
        }
    }

    private final class TrackingListener<Q> extends SimpleForwardingServerCallListener<Q> {

        private final AbortableCall<Q, ?> call;

        TrackingListener(ServerCall.Listener<Q> listener, AbortableCall<Q, ?> call) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (!call.aborted) super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            if (!call.aborted) super.onHalfClose();
        }

        @Override
        public void onCancel() {
            try {
                super.onCancel();
            } finally {
                remove(call);
            }
        }

        @Override
        public void onComplete() {
            try {
                // Handlers release the memory of an unfinished request only on cancellation.
                if (call.aborted) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            } finally {
                remove(call);
            }
        }
    }
}
