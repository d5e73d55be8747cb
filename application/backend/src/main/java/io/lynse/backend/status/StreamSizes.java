package io.lynse.backend.status;

import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.source.StreamSummary;

import java.util.List;
import java.util.function.Supplier;

/** Reads the sizes of the streams of one shard group. */
public interface StreamSizes {
    /**
     * Returns one element per stream. Blocks.
     *
     * @throws RuntimeException a QueryException or LynseException if the group cannot be read
     */
    List<StreamSummary> read(QueryShard shard, Deadline deadline);

    /** Returns the reader that calls the group through the query engine. */
    static StreamSizes byQuery() {
        return (shard, deadline) -> ofAllGroups(() -> List.of(shard), deadline);
    }

    /**
     * Returns one element per stream and group. Calls the groups in parallel, and throws as {@link
     * #read} does.
     */
    static List<StreamSummary> ofAllGroups(Supplier<List<QueryShard>> shards, Deadline deadline) {
        long memoryBytesMax = 16 << 20; // far more than the summaries of all streams
        return new DistributedQueries(shards, memoryBytesMax)
                .streams(deadline).stream().flatMap(group -> group.streams().stream()).toList();
    }
}
