package io.lynse.query.source;

/**
 * One block of a stream. Only {@code storedBytes} differs between the members of a shard group.
 *
 * @param firstSequence identifies the block within its shard group
 * @param lastArrivalMillis the latest arrival of any of its events, in Unix time
 * @param rawBytes the size of the events' lines
 * @param storedBytes the size of the segment files
 */
public record BlockSummary(
        String stream,
        long firstSequence,
        long firstArrivalMillis,
        long lastArrivalMillis,
        boolean sealed,
        long events,
        long rawBytes,
        long storedBytes) {}
