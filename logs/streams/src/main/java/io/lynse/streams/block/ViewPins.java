package io.lynse.streams.block;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the segments of open views readable. A view takes no reference to the segments of the
 * table. It gets one only when the table releases a segment, so opening and closing a view do not
 * depend on the number of segments. Thread-safe.
 */
final class ViewPins {
    private static final class ViewPin {
        final long lastSequence;
        final List<StoredSegment> retained = new ArrayList<>();

        ViewPin(long lastSequence) {
            this.lastSequence = lastSequence;
        }
    }

    private final Set<ViewPin> open = new HashSet<>();

    /**
     * Registers a view. The caller must hold the table's lock.
     *
     * @return an idempotent action that closes the view
     */
    synchronized Runnable pin(long lastSequence) {
        var pin = new ViewPin(lastSequence);
        open.add(pin);
        return () -> {
            if (remove(pin)) pin.retained.forEach(StoredSegment::release);
        };
    }

    private synchronized boolean remove(ViewPin pin) {
        return open.remove(pin);
    }

    /** Releases the table's references to segments that it has already removed. */
    void release(List<StoredSegment> segments) {
        synchronized (this) {
            for (ViewPin pin : open) {
                for (StoredSegment segment : segments) {
                    if (segment.description().lastSequence() <= pin.lastSequence
                            && segment.retain()) pin.retained.add(segment);
                }
            }
        }
        segments.forEach(StoredSegment::release);
    }
}
