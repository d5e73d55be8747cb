package io.lynse.shard.grpc.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends a response stream with flow control. Each message is passed to the transport only when it
 * is ready, so a slow reader holds one message in memory, not all.
 *
 * <p>Messages must be sent from a separate thread. gRPC delivers readiness serially with the call's
 * other events, so waiting for it on that thread would deadlock.
 */
public final class FlowControlledReply<R> {

    private final ServerCallStreamObserver<R> call;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** Must be called before the service method returns. */
    public FlowControlledReply(StreamObserver<R> reply) {
        this.call = (ServerCallStreamObserver<R>) reply;
        call.setOnReadyHandler(this::signal);
        call.setOnCancelHandler(this::signal);
    }

    /**
     * Waits until the transport is ready, and sends a message.
     *
     * @throws IOException if the caller disconnected or the node is stopping
     */
    public void send(R message) throws IOException {
        awaitReady();
        call.onNext(message);
    }

    public void complete() {
        call.onCompleted();
    }

    public void fail(RuntimeException failure) {
        call.onError(Replies.status(failure));
    }

    private void signal() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void awaitReady() throws IOException {
        lock.lock();
        try {
            while (!call.isReady()) {
                if (call.isCancelled()) throw new IOException("the caller cancelled the call");
                changed.await();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        } finally {
            lock.unlock();
        }
    }
}
