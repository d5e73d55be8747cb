package io.lynse.storage.log;

import io.lynse.model.Epoch;
import io.lynse.storage.log.Frame.EntryHead;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** Grants exclusive access to the tail of the log, either to append one entry or to truncate. The frames of different entries are therefore never interleaved, and nothing is appended during a truncation. */
final class Appending {

    private static final int VERSION_MAX = 0xFFFF;

    private final LogSettings settings;
    private final LogImage image;
    private final ReentrantLock lock;
    private final Condition turn; // Signalled when the append lock is released or the log stops.
    private final Condition space; // Signalled when pending bytes are written or the log stops.
    private final LogThread thread;
    private final LogEnds ends;
    private boolean turnTaken;

    Appending(LogSettings settings, LogImage image, ReentrantLock lock, Condition turn, Condition space, LogThread thread, LogEnds ends) {
        this.settings = settings;
        this.image = image;
        this.lock = lock;
        this.turn = turn;
        this.space = space;
        this.thread = thread;
        this.ends = ends;
    }

    /** See {@link WriteAheadLog#begin}. */
    EntryAppender begin(Epoch epoch, int type, int version, long payloadBytes) {
        if (type < 1) throw new IllegalArgumentException("entry type must be at least 1: " + type);
        if (version < 0 || version > VERSION_MAX) throw new IllegalArgumentException("entry version must fit in 16 unsigned bits: " + version);
        if (payloadBytes < 0) throw new IllegalArgumentException("payload size must not be negative: " + payloadBytes);
        lock.lock();
        try {
            takeTurn();
            if (epoch.value() < image.epochs.last()) {
                releaseTurn();
                throw new IllegalArgumentException("epoch " + epoch + " is older than the log's last epoch " + image.epochs.last());
            }
            return new EntryAppender(this, new EntryHead(image.lastLsn() + 1, epoch.value(), type, version, payloadBytes), settings.frameBytesMax());
        } finally {
            lock.unlock();
        }
    }

    /** Appends one frame of the entry that holds the append lock. The last frame releases the lock. */
    void put(EntryHead entry, int index, boolean last, ByteBuffer payload) {
        lock.lock();
        try {
            while (image.pending.bytes() + Frame.spaceFor(payload.remaining()) > settings.pendingBytesMax()) {
                thread.checkRunning();
                thread.wantSpace();
                space.awaitUninterruptibly();
            }
            thread.checkRunning();
            image.put(entry, index, last, payload);
            thread.appended();
            if (last) releaseTurn();
        } finally {
            lock.unlock();
        }
    }

    /** Removes the frames of an incomplete entry and releases the append lock. */
    void giveUp(EntryHead entry, int frames) {
        lock.lock();
        try {
            if (frames > 0 && thread.isRunning()) thread.run(() -> ends.cutFrom(entry.lsn()));
        } finally {
            releaseTurn();
            lock.unlock();
        }
    }

    /** Runs a task while holding both the log's lock and the append lock. No entry is in progress during the task, including any work that it hands to the log thread. */
    void between(Runnable task) {
        lock.lock();
        try {
            takeTurn();
            try {
                task.run();
            } finally {
                releaseTurn();
            }
        } finally {
            lock.unlock();
        }
    }

    private void takeTurn() {
        thread.checkRunning();
        while (turnTaken) {
            turn.awaitUninterruptibly();
            thread.checkRunning();
        }
        turnTaken = true;
        thread.turnTaken(true);
    }

    private void releaseTurn() {
        turnTaken = false;
        thread.turnTaken(false);
        turn.signal();
    }
}
