package io.lynse.shard.metadata;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MetadataRecord;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The metadata image of this owner and its most recent changes, for watchers. Only the thread that
 * applies Raft entries writes to it. Any thread may read it.
 */
public final class ImageHistory {

    /**
     * An image and the Raft log index that it reflects.
     *
     * @param image null if the cluster has not been formed yet
     */
    public record PositionedImage(long position, @Nullable ClusterImage image) {}

    /** What changed after a position. */
    public sealed interface Update {
        long position();

        /**
         * An incremental update.
         *
         * @param records the records of all entries after the requested position, in order; empty
         *     if nothing changed before the timeout
         */
        record Changes(long position, List<MetadataRecord> records) implements Update {
            public Changes {
                records = List.copyOf(records);
            }
        }

        /**
         * A full image, sent if the changes are no longer retained or the watcher has no image yet.
         */
        record FullImage(long position, ClusterImage image) implements Update {}
    }

    private record Change(long position, List<MetadataRecord> records) {}

    private final int capacity;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition advanced = lock.newCondition();
    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private volatile PositionedImage current = new PositionedImage(0, null);
    private long discardedUpTo; // all changes after this position are in the deque

    /**
     * Creates an empty history.
     *
     * @param capacity the number of changes to retain
     */
    ImageHistory(int capacity) {
        this.capacity = capacity;
    }

    public PositionedImage current() {
        return current;
    }

    /** Records an applied Raft entry. An entry that changed nothing still advances the position. */
    void advance(long position, @Nullable ClusterImage image, List<MetadataRecord> records) {
        lock.lock();
        try {
            if (current.image() == null) {
                discardedUpTo = position; // earlier watchers have no image to apply changes to
            } else if (!records.isEmpty()) {
                changes.addLast(new Change(position, records));
                if (changes.size() > capacity) discardedUpTo = changes.removeFirst().position();
            }
            current = new PositionedImage(position, image);
            advanced.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Replaces the image with one from a snapshot, and discards all changes. */
    void replace(long position, @Nullable ClusterImage image) {
        lock.lock();
        try {
            changes.clear();
            discardedUpTo = position;
            current = new PositionedImage(position, image);
            advanced.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for an update after a position, which may come from another owner that is further
     * ahead. An entry that changed nothing also counts as an update, because its proposer waits for
     * the image to reach that position.
     *
     * @return an update without records if the wait times out
     */
    public Update awaitUpdate(long position, long timeoutNanos) throws InterruptedException {
        lock.lock();
        try {
            long left = timeoutNanos;
            while (!hasUpdateAfter(position)) {
                if (left <= 0) return new Update.Changes(position, List.of());
                left = advanced.awaitNanos(left);
            }
            ClusterImage image = current.image();
            if (image != null && position < discardedUpTo) {
                return new Update.FullImage(current.position(), image);
            }
            var records = new ArrayList<MetadataRecord>();
            for (Change change : changes) {
                if (change.position() > position) records.addAll(change.records());
            }
            return new Update.Changes(current.position(), records);
        } finally {
            lock.unlock();
        }
    }

    private boolean hasUpdateAfter(long position) {
        return current.image() != null && position < current.position();
    }
}
