package io.lynse.query.source;

import io.lynse.model.request.Deadline;

/**
 * The events of one replica. Thread-safe.
 *
 * <p>Each event has a <em>sequence number</em>: its position, from 1, among all events that its
 * shard group has applied, over all streams. The number is the same on every member of the group,
 * so a reader can continue on another member.
 */
public interface EventSource {
    /**
     * Returns a view of all applied events. The caller must close it. Throws Unavailable if the
     * replica cannot read its streams.
     */
    EventView view();

    /**
     * Blocks until an event with a higher sequence number is applied, the deadline passes, or the
     * replica closes.
     */
    void awaitEventsAfter(long sequence, Deadline deadline);
}
