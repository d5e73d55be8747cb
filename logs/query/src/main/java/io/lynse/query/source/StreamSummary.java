package io.lynse.query.source;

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
        long oldestArrivalMillis) {}
