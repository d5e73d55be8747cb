package io.lynse.ingest;

import io.lynse.events.model.IngestPart;
import io.lynse.events.model.LogEvent;
import io.lynse.memory.RequestMemory;

import java.util.Arrays;
import java.util.BitSet;

/** The events of one stream in one part of a request, before and after the commit. */
final class PendingBatch {
    final IngestPart.BatchId id;

    /** The position of the first event in the request, from 1. */
    final int firstEvent;

    /** The sums over the events of a batch. */
    record Totals(int events, long rawBytes, int withoutTimestamp, int withoutHost) {}

    int events;
    private long rawBytes;
    private final BitSet withoutTimestamp = new BitSet();
    private final BitSet withoutHost = new BitSet();

    /** The raw length of each event that has an id, by position. Only these can be dropped. */
    private int[] rawLengths = {};

    PendingBatch(IngestPart.BatchId id, int firstEvent) {
        this.id = id;
        this.firstEvent = firstEvent;
    }

    void add(LogEvent event, boolean hasTimestamp, boolean hasId, RequestMemory memory) {
        if (hasId) {
            if (events >= rawLengths.length) {
                int capacity = Math.max(16, 2 * events);
                memory.countHeap((long) Integer.BYTES * (capacity - rawLengths.length));
                rawLengths = Arrays.copyOf(rawLengths, capacity);
            }
            rawLengths[events] = event.rawLength();
        }
        if (!hasTimestamp) withoutTimestamp.set(events);
        if (event.find(LogEvent.HOST) == null) withoutHost.set(events);
        rawBytes += event.rawLength();
        events++;
    }

    /** Returns the number of events without a timestamp, including dropped events. */
    int withoutTimestamp() {
        return withoutTimestamp.cardinality();
    }

    /** Returns the totals without the events at the given positions, which must have ids. */
    Totals totalsWithout(BitSet dropped) {
        return new Totals(
                events - dropped.cardinality(),
                rawBytes - dropped.stream().mapToLong(position -> rawLengths[position]).sum(),
                countWithout(withoutTimestamp, dropped),
                countWithout(withoutHost, dropped));
    }

    private static int countWithout(BitSet positions, BitSet dropped) {
        return positions.cardinality() - (int) dropped.stream().filter(positions::get).count();
    }
}
