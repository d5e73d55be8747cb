package io.lynse.shard.owner;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MetadataRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The metadata image of this owner and its most recent changes, for watchers. Only the thread that applies Raft entries writes to it. Any thread may read it. */
public final class ImageHistory {

    /**
     * An image and the Raft log index that it reflects.
     *
     * @param image null if the cluster has not been formed yet
     */
    public record Held(long position, @Nullable ClusterImage image) {}

    /** What changed after a position. */
    public sealed interface News {
        long position();

        /**
         * An incremental update.
         *
         * @param records the records of all entries after the requested position, in order; empty if nothing changed before the timeout
         */
        record Changes(long position, List<MetadataRecord> records) implements News {
            public Changes {
                records = List.copyOf(records);
            }
        }

        /** A full image, sent if the changes are no longer retained or the watcher has no image yet. */
        record Whole(long position, ClusterImage image) implements News {}
    }

    private record Change(long position, List<MetadataRecord> records) {}

    private final int depth;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition advanced = lock.newCondition();
    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private volatile Held held = new Held(0, null);
    private long forgottenUpTo; // all changes after this position are in the deque

    /**
     * Creates an empty history.
     *
     * @param depth the number of changes to retain
     */
    ImageHistory(int depth) {
        this.depth = depth;
    }

    public Held held() {
        return held;
    }

    /** Records an applied Raft entry. An entry that changed nothing still advances the position. */
    void advance(long position, @Nullable ClusterImage image, List<MetadataRecord> records) {
        lock.lock();
        try {
            if (held.image() == null) {
                forgottenUpTo = position; // earlier watchers have no image to apply changes to
            } else if (!records.isEmpty()) {
                changes.addLast(new Change(position, records));
                if (changes.size() > depth) forgottenUpTo = changes.removeFirst().position();
            }
            held = new Held(position, image);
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
            forgottenUpTo = position;
            held = new Held(position, image);
            advanced.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for an update after a position, which may come from another owner that is further ahead. An entry that changed nothing also counts as an update, because its proposer waits for the image to reach that position.
     *
     * @return an update without records if the wait times out
     */
    public News after(long position, long nanos) throws InterruptedException {
        lock.lock();
        try {
            long left = nanos;
            while (!isNews(position)) {
                if (left <= 0) return new News.Changes(position, List.of());
                left = advanced.awaitNanos(left);
            }
            ClusterImage image = held.image();
            if (image != null && position < forgottenUpTo) return new News.Whole(held.position(), image);
            var records = new ArrayList<MetadataRecord>();
            for (Change change : changes) {
                if (change.position() > position) records.addAll(change.records());
            }
            return new News.Changes(held.position(), records);
        } finally {
            lock.unlock();
        }
    }

    private boolean isNews(long position) {
        return held.image() != null && position < held.position();
    }
}
