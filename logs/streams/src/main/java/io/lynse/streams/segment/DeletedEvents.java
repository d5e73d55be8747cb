package io.lynse.streams.segment;

import io.lynse.model.cluster.Lsn;
import io.lynse.query.source.EventChunk;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * The events of one block that one entry has deleted, and that are still stored. No event is in two
 * such records.
 *
 * @param eventHash the sum of the {@link EventHash} of the events
 */
public record DeletedEvents(Lsn lsn, SequenceSet sequences, long rawBytes, long eventHash) {
    /** Returns how many of the events are in the range of sequence numbers, which is inclusive. */
    public static long count(List<DeletedEvents> deleted, long first, long last) {
        long count = 0;
        for (DeletedEvents each : deleted) count += each.sequences.count(first, last);
        return count;
    }

    static boolean contains(List<DeletedEvents> deleted, long sequence) {
        for (DeletedEvents each : deleted) {
            if (each.sequences.contains(sequence)) return true;
        }
        return false;
    }

    /**
     * Returns how many of the events are in a chunk. If its sequence numbers have gaps, which other
     * chunks can fill, this reads them.
     */
    static long count(List<DeletedEvents> deleted, EventChunk chunk, Supplier<long[]> sequences) {
        long inRange = count(deleted, chunk.firstSequence(), chunk.lastSequence());
        if (inRange == 0 || chunk.lastSequence() - chunk.firstSequence() < chunk.size())
            return inRange;
        List<DeletedEvents> near =
                deleted.stream()
                        .filter(each ->
                                each.sequences.count(chunk.firstSequence(), chunk.lastSequence())
                                        > 0)
                        .toList();
        return Arrays.stream(sequences.get()).filter(each -> contains(near, each)).count();
    }
}
