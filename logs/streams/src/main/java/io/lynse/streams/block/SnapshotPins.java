package io.lynse.streams.block;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the segments of open snapshots readable. A snapshot takes no reference to the segments of
 * the table. It gets one only when the table releases a segment, so opening and closing a snapshot
 * do not depend on the number of segments. Thread-safe.
 */
final class SnapshotPins {
    private static final class SnapshotPin {
        final long lastSequence;
        final List<StoredSegment> retained = new ArrayList<>();

        SnapshotPin(long lastSequence) {
            this.lastSequence = lastSequence;
        }
    }

    private final Set<SnapshotPin> open = new HashSet<>();

    /**
     * Registers a snapshot. The caller must hold the table's lock.
     *
     * @return an idempotent action that closes the snapshot
     */
    synchronized Runnable pin(long lastSequence) {
        var pin = new SnapshotPin(lastSequence);
        open.add(pin);
        return () -> {
            if (remove(pin)) pin.retained.forEach(StoredSegment::release);
        };
    }

    private synchronized boolean remove(SnapshotPin pin) {
        return open.remove(pin);
    }

    /** Releases the table's references to segments that it has already removed. */
    void release(List<StoredSegment> segments) {
        synchronized (this) {
            for (SnapshotPin pin : open) {
                for (StoredSegment segment : segments) {
                    if (segment.description().lastSequence() <= pin.lastSequence
                            && segment.retain()) pin.retained.add(segment);
                }
            }
        }
        segments.forEach(StoredSegment::release);
    }
}
