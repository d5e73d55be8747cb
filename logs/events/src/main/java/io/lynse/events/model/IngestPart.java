package io.lynse.events.model;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The events of one request that become one log entry of one shard group. The same request always
 * gives the same parts, so a retry can be recognized by {@code shard} and {@code number}.
 *
 * @param shard selects the shard group, through {@link IngestRouting#groupOf}
 * @param number the position among the request's parts for this shard, from 0
 * @param idKind the kind of the ids, if there are any
 */
public record IngestPart(int shard, int number, List<StreamEvents> streams, IdKind idKind) {
    /**
     * The events of one stream.
     *
     * @param batch the remaining bytes are an {@link EventBatch} of {@code count} events; they may
     *     be in request memory
     * @param ids one {@link EventId} for each event, or empty if no event has an id
     * @param expandedBytes the size that the batch would have without label sets. Rates and limits
     *     count this size.
     */
    public record StreamEvents(
            String stream,
            int count,
            ByteBuffer batch,
            ByteBuffer ids,
            int expandedBytes,
            boolean hasLabelSets) {
        /** Describes a batch without label sets. */
        public StreamEvents(String stream, int count, ByteBuffer batch, ByteBuffer ids) {
            this(stream, count, batch, ids, batch.remaining(), false);
        }
    }

    /** Identifies the events of one stream in one part, by their index in {@link #streams}. */
    public record BatchId(int shard, int part, int index) {}

    public IngestPart {
        streams = List.copyOf(streams);
    }

    public int events() {
        return streams.stream().mapToInt(StreamEvents::count).sum();
    }

    boolean hasLabelSets() {
        return streams.stream().anyMatch(StreamEvents::hasLabelSets);
    }

    public boolean hasIds() {
        return streams.stream().anyMatch(events -> events.ids().hasRemaining());
    }
}
