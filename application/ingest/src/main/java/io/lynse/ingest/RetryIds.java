package io.lynse.ingest;

import io.lynse.events.model.ContentHasher;
import io.lynse.events.model.EventId;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IngestPart;
import io.lynse.memory.RequestMemory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives ids to the events of a request that may be stored stream by stream. A write id covers a
 * whole part, whereas these ids let a shard group recognize any subset that it has stored, through
 * any node.
 */
public final class RetryIds {
    private RetryIds() {}

    /**
     * Returns the parts with an id for each event that has none.
     *
     * @param seed is the same in all attempts of a request, and differs between requests
     */
    public static List<IngestPart> addTo(
            List<IngestPart> parts, String seed, RequestMemory memory) {
        var hasher = new ContentHasher();
        var identified = new ArrayList<IngestPart>();
        for (IngestPart part : parts) {
            var streams = new ArrayList<IngestPart.StreamEvents>();
            for (IngestPart.StreamEvents events : part.streams()) {
                EventId batch =
                        hasher.put(seed)
                                .put(events.stream())
                                .put(part.shard())
                                .put(part.number())
                                .finish();
                memory.countHeap((long) events.count() * EventId.BYTES);
                streams.add(withIds(events, batch, hasher));
            }
            IdKind kind = part.hasIds() ? part.idKind() : IdKind.CONTENT;
            identified.add(new IngestPart(part.shard(), part.number(), streams, kind));
        }
        return identified;
    }

    private static IngestPart.StreamEvents withIds(
            IngestPart.StreamEvents events, EventId batch, ContentHasher hasher) {
        ByteBuffer ids = ByteBuffer.allocate(events.count() * EventId.BYTES);
        ids.put(events.ids().duplicate()).clear();
        for (int i = 0; i < events.count(); i++) {
            if (EventId.read(ids, i * EventId.BYTES).equals(EventId.NONE))
                hasher.put(batch).put(i).finish().write(ids, i * EventId.BYTES);
        }
        return new IngestPart.StreamEvents(events.stream(), events.count(), events.batch(), ids);
    }
}
