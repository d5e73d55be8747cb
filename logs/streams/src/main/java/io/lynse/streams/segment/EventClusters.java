package io.lynse.streams.segment;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.streams.segment.LabelSets.LabelSet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;

/**
 * Decides which events share a chunk. It sorts them by the hour of their time, and then by their
 * label set, so that a query reads few chunks of one pod, one service or one part of a backfill.
 * Performs no I/O. Not thread-safe.
 */
final class EventClusters {
    private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

    /** Bounds the heap of the runs. */
    static final int EVENTS_MAX = 1 << 18;

    /** A batch without labels counts as one sender's if this many of its events agree. */
    private static final int ORIGIN_SAMPLES = 8;

    // A chunk that is this full ends before the next service, or before the next label set.
    private static final double SERVICE_FILL = 0.25;
    private static final double SET_FILL = 0.5;

    /**
     * Adjacent events of a batch, with consecutive sequence numbers, one hour and one label set.
     *
     * @param to exclusive
     */
    record Run(EventBatch batch, int from, int to, long firstSequence, LabelSet labels) {
        private double fill() {
            return Math.max(
                    (double) (to - from) / ChunkEncoder.EVENTS_MAX,
                    (double) (batch.offsetOf(to) - batch.offsetOf(from))
                            * batch.expandedBytes()
                            / batch.encodedBytes()
                            / ChunkEncoder.INPUT_BYTES_MAX);
        }
    }

    private record Key(long hour, LabelSet labels) {}

    private final LabelSets sets = new LabelSets();
    private final Map<Key, List<Run>> runs = new LinkedHashMap<>();
    private final LogEvent event = new LogEvent();
    private int events;

    boolean isFull() {
        return events >= EVENTS_MAX;
    }

    /** Adds a batch, given the sequence number for the index of each event. */
    void add(EventBatch batch, IntToLongFunction sequences) {
        if (batch.count() == 0) return;
        LabelSet origin = batch.indexOfName(PushedLabels.LABELS) < 0 ? commonOrigin(batch) : null;
        LabelSet shared = LabelSet.NONE;
        int sharedEnd = 0;
        var key = new Key(0, LabelSet.NONE);
        int from = 0;
        long first = 0;
        for (int at = 0; at < batch.count(); at++) {
            if (origin == null && at == sharedEnd) {
                shared = sets.ofPushed(batch.readLabelSet(at, event));
                sharedEnd = batch.labelSetEnd(at);
            }
            // A label that has replaced a field of the line is not in the batch's set.
            LabelSet labels =
                    origin != null ? origin : shared.isPushed() ? shared : labelsOf(batch, at);
            long hour = Math.floorDiv(batch.timeNanos(at), HOUR_NANOS);
            long sequence = sequences.applyAsLong(at);
            if (at > 0
                    && hour == key.hour
                    && labels.equals(key.labels)
                    && sequence == first + at - from) continue;
            if (at > 0) add(key, new Run(batch, from, at, first, key.labels));
            key = new Key(hour, labels);
            from = at;
            first = sequence;
        }
        add(key, new Run(batch, from, batch.count(), first, key.labels));
        events += batch.count();
    }

    private LabelSet labelsOf(EventBatch batch, int index) {
        batch.reader(index).next(event);
        return sets.ofPushed(event);
    }

    private void add(Key key, Run run) {
        runs.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(run);
    }

    /** A batch that mixes senders stays whole, because single events are slow to encode. */
    private LabelSet commonOrigin(EventBatch batch) {
        LabelSet first = originOf(batch, 0);
        int samples = Math.min(batch.count(), ORIGIN_SAMPLES);
        for (int at = 1; at < samples; at++) {
            if (!originOf(batch, at).equals(first)) return LabelSet.NONE;
        }
        return originOf(batch, batch.count() - 1).equals(first) ? first : LabelSet.NONE;
    }

    private LabelSet originOf(EventBatch batch, int index) {
        batch.reader(index).next(event);
        return sets.ofSourceAndHost(event);
    }

    /**
     * Returns the runs of each chunk, in the order of their sequence numbers. A list with a single
     * label set can fill several chunks.
     */
    List<List<Run>> chunks() {
        var keys = new ArrayList<>(runs.keySet());
        keys.sort(
                Comparator.comparingLong(Key::hour)
                        .thenComparing(key -> key.labels.isPushed())
                        .thenComparing(Key::labels, LabelSet.ORDER));
        var chunks = new ArrayList<List<Run>>();
        LabelSet previous = LabelSet.NONE;
        double fill = 1;
        for (Key key : keys) {
            List<Run> next = runs.getOrDefault(key, List.of());
            double more = 0;
            for (Run run : next) more += run.fill();
            double enough = key.labels.hasOtherServiceThan(previous) ? SERVICE_FILL : SET_FILL;
            if (fill >= enough || fill + more > 1) {
                chunks.add(new ArrayList<>());
                fill = 0;
            }
            chunks.getLast().addAll(next);
            fill += more;
            previous = key.labels;
        }
        for (List<Run> chunk : chunks) chunk.sort(Comparator.comparingLong(Run::firstSequence));
        return chunks;
    }
}
