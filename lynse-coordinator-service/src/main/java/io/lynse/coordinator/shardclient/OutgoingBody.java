package io.lynse.coordinator.shardclient;

import io.lynse.wire.GrpcWeb.Frame;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A streaming request body with backpressure: the writer must wait while a message is unread. One thread writes and another reads. */
final class OutgoingBody extends InputStream {

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private final Runnable room;
    private byte[] current = new byte[0];
    private int read;
    private boolean complete;
    private @Nullable String broken;

    /**
     * Creates an empty body.
     *
     * @param room called when the body can accept the next message
     */
    OutgoingBody(Runnable room) {
        this.room = room;
    }

    void add(byte[] message) {
        Frame frame = Frame.message(message);
        change(() -> {
            waiting.add(frame.head());
            waiting.add(frame.bytes());
        });
    }

    boolean hasRoom() {
        lock.lock();
        try {
            return waiting.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    void complete() {
        change(() -> complete = true);
    }

    /** Makes all further reads fail, so that the receiver cannot mistake a partial body for a complete one. */
    void breakOff(String reason) {
        change(() -> broken = reason);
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
            while (waiting.isEmpty() && !complete && broken == null) changed.awaitUninterruptibly();
            if (broken != null) throw new IOException(broken);
            next = waiting.poll();
            if (next == null || !waiting.isEmpty()) return next;
        } finally {
            lock.unlock();
        }
        room.run();
        return next;
    }
}
