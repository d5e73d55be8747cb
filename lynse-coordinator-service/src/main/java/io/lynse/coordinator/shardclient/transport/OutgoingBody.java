package io.lynse.coordinator.shardclient.transport;

import io.lynse.wire.GrpcWeb.Frame;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A streaming request body with backpressure: the writer must wait while a message is unread. One
 * thread writes and another reads.
 */
final class OutgoingBody extends InputStream {

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<byte[]> queued = new ArrayDeque<>();
    private final Runnable onReady;
    private byte[] current = new byte[0];
    private int read;
    private boolean complete;
    private @Nullable String abortReason;

    /**
     * Creates an empty body.
     *
     * @param onReady called when the body can accept the next message
     */
    OutgoingBody(Runnable onReady) {
        this.onReady = onReady;
    }

    void add(byte[] message) {
        Frame frame = Frame.message(message);
        change(() -> {
            queued.add(frame.head());
            queued.add(frame.bytes());
        });
    }

    boolean isReady() {
        lock.lock();
        try {
            return queued.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    void complete() {
        change(() -> complete = true);
    }

    /**
     * Makes all further reads fail, so that the receiver cannot mistake a partial body for a
     * complete one.
     */
    void abort(String reason) {
        change(() -> abortReason = reason);
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) return 0;
        while (read == current.length) {
            byte[] next = next();
            if (next == null) return -1;
            current = next;
            read = 0;
        }
        int count = Math.min(length, current.length - read);
        System.arraycopy(current, read, target, offset, count);
        read += count;
        return count;
    }

    private byte @Nullable [] next() throws IOException {
        byte[] next;
        lock.lock();
        try {
            while (queued.isEmpty() && !complete && abortReason == null) {
                changed.awaitUninterruptibly();
            }
            if (abortReason != null) throw new IOException(abortReason);
            next = queued.poll();
            if (next == null || !queued.isEmpty()) return next;
        } finally {
            lock.unlock();
        }
        onReady.run();
        return next;
    }
}
