package io.lynse.query.source;

/**
 * A block with an object that is missing from the object store, or corrupt.
 *
 * @param firstSequence identifies the block within its shard group
 * @param events the number of events in the whole block
 * @param object the location of the first object that was found to be lost
 */
public record LostBlock(
        String stream,
        long firstSequence,
        long events,
        long minTimeNanos,
        long maxTimeNanos,
        String object) {}
