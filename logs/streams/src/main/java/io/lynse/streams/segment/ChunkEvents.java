package io.lynse.streams.segment;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.EventChunk;

/** Decodes the events of any chunk of a stream, exactly as they were appended. */
public final class ChunkEvents {
    /** Receives an event that is valid only during the call. */
    public interface Visitor {
        void accept(long sequence, LogEvent event);
    }

    private ChunkEvents() {}

    /** Visits the events in order. Throws Unavailable if the chunk cannot be read. */
    public static void forEach(EventChunk chunk, Visitor visitor) {
        switch (chunk) {
            case MaskedChunk masked ->
                    forEach(
                            masked.stored(),
                            (sequence, event) -> {
                                if (!DeletedEvents.contains(masked.deleted(), sequence))
                                    visitor.accept(sequence, event);
                            });
            case BatchChunk buffered -> {
                var event = new LogEvent();
                for (BatchChunk.Numbered each : buffered.batches()) {
                    long sequence = each.firstSequence();
                    for (EventBatch.Reader in = each.batch().reader(); in.next(event); )
                        visitor.accept(sequence++, event);
                }
            }
            case SegmentChunk local ->
                    local.file()
                            .readForQuery(() -> {
                                new ChunkDecoder(local).forEachEvent(visitor::accept);
                                return local;
                            });
            case SegmentIndex.LocatedChunk remote -> remote.forEachEvent(visitor);
            default ->
                    throw new IllegalArgumentException(
                            "not a chunk of a stream: " + chunk.getClass());
        }
    }
}
