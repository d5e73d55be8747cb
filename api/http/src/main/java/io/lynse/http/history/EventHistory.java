package io.lynse.http.history;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.List;

/** The latest cluster events that this process observed, from its own start. Thread-safe. */
public final class EventHistory {
    static final int EVENTS_MAX = 1000;

    /** An event, its number from 1, and the time at which this process observed it. */
    record Numbered(long seq, Instant time, ClusterEvent event) {}

    /** Some events, oldest first, and the number of the newest event in the whole history. */
    record Excerpt(List<Numbered> events, long lastSeq) {}

    private final String observer;
    private final InstantSource clock;
    private final Instant since;
    private final ArrayDeque<Numbered> events = new ArrayDeque<>();
    private long lastSeq;

    /**
     * Creates a history that contains the start event.
     *
     * @param observer the name of this process
     */
    public EventHistory(String observer, InstantSource clock) {
        this.observer = observer;
        this.clock = clock;
        since = now();
        String message = observer + " started. Its event history begins here.";
        add(new ClusterEvent(ClusterEvent.EventType.STARTED, null, observer, message));
    }

    /** Appends an event, and discards the oldest one if the history is full. */
    public synchronized void add(ClusterEvent event) {
        if (events.size() == EVENTS_MAX) events.removeFirst();
        events.addLast(new Numbered(++lastSeq, now(), event));
    }

    /** Returns the oldest events whose number is above {@code seq}. */
    synchronized Excerpt after(long seq, int limit) {
        return new Excerpt(
                events.stream().filter(event -> event.seq() > seq).limit(limit).toList(), lastSeq);
    }

    synchronized Excerpt newest(int limit) {
        return after(lastSeq - limit, limit);
    }

    String observer() {
        return observer;
    }

    Instant since() {
        return since;
    }

    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
