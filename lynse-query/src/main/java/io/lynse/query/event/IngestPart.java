package io.lynse.query.event;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The events of one request that become one log entry of one shard group. The same request always
 * gives the same parts, so a retry can be recognized by {@code shard} and {@code number}.
 *
 * @param shard the index of the shard group
 * @param number the position among the request's parts for this shard, from 0
 */
public record IngestPart(int shard, int number, List<StreamEvents> streams) {
    /**
     * The events of one stream.
     *
     * @param batch the remaining bytes are an {@link EventBatch} of {@code count} events; they may
     *     be in request memory
     */
    public record StreamEvents(String stream, int count, ByteBuffer batch) {}

    public IngestPart {
        streams = List.copyOf(streams);
    }
}
