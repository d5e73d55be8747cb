package io.lynse.query.source;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The size of one stream, on one replica or summed over the shard groups.
 *
 * @param events all events, including the buffered ones
 * @param bufferedEvents the events that are in the write-ahead log and the memtable, but not yet in
 *     a segment
 * @param storedBytes the size of the segment files
 * @param minTimeNanos Long.MAX_VALUE if there are no events
 * @param maxTimeNanos Long.MIN_VALUE if there are no events
 * @param oldestArrivalMillis the arrival time of the newest event of the oldest block, which
 *     expires first; Long.MAX_VALUE if there are no events
 * @param bufferedBytes the size of the buffered events, or {@link #UNKNOWN_BYTES}
 */
public record StreamSummary(
        String name,
        long events,
        long bufferedEvents,
        long rawBytes,
        long storedBytes,
        int blocks,
        int segments,
        long minTimeNanos,
        long maxTimeNanos,
        long oldestArrivalMillis,
        long bufferedBytes) {
    public static final long UNKNOWN_BYTES = -1;

    /** Creates a summary without the size of the buffered events, as release 0.6.0 reports it. */
    public StreamSummary(
            String name,
            long events,
            long bufferedEvents,
            long rawBytes,
            long storedBytes,
            int blocks,
            int segments,
            long minTimeNanos,
            long maxTimeNanos,
            long oldestArrivalMillis) {
        this(
                name,
                events,
                bufferedEvents,
                rawBytes,
                storedBytes,
                blocks,
                segments,
                minTimeNanos,
                maxTimeNanos,
                oldestArrivalMillis,
                bufferedEvents == 0 ? 0 : UNKNOWN_BYTES);
    }

    public StreamSummary withBufferedBytes(long bytes) {
        return new StreamSummary(
                name,
                events,
                bufferedEvents,
                rawBytes,
                storedBytes,
                blocks,
                segments,
                minTimeNanos,
                maxTimeNanos,
                oldestArrivalMillis,
                bytes);
    }

    /**
     * Sums the segments and the buffered events of each stream over the shard groups. A stream is
     * absent if the size of its buffered events is unknown.
     */
    public static Map<String, Long> totalBytes(List<StreamSummary> parts) {
        var totals = new HashMap<String, Long>();
        for (StreamSummary part : parts)
            totals.merge(part.name, part.storedBytes + part.bufferedBytes, Long::sum);
        for (StreamSummary part : parts) {
            if (part.bufferedBytes == UNKNOWN_BYTES) totals.remove(part.name);
        }
        return totals;
    }
}
