package io.lynse.http.backend;

import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Deadline;
import io.lynse.model.IdempotencyKey;
import io.lynse.query.api.QueryShard;
import io.lynse.query.event.IngestPart;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The operations on log streams that a service provides to the HTTP API. Failures are thrown as
 * {@code LynseException}.
 */
public interface LogBackend {
    /**
     * The parsed events of one request.
     *
     * @param arrivalMillis when the request arrived; retention is measured from this time
     * @param digest identifies the request's content if it has a key, and is otherwise 0
     */
    record Ingest(
            List<IngestPart> parts,
            long arrivalMillis,
            @Nullable IdempotencyKey key,
            long digest) {}

    /**
     * Returns the shard groups in a stable order. {@link IngestPart#shard} is an index into this
     * list. A standalone node has one shard.
     */
    List<QueryShard> shards();

    /**
     * Returns whether {@link #ingest} failed because a shard group has too few in-sync members.
     * Every such error names the setting, whether the coordinator or the primary has detected it.
     */
    static boolean isShortOfReplicas(LynseError error) {
        return (error instanceof LynseError.Unavailable
                        || error instanceof LynseError.OutcomeUnknown)
                && error.message().contains("min_active_members");
    }

    /** Returns the configured number of members per shard group. */
    int replicationFactor();

    /**
     * Stores all parts. When this returns, they are durable on every in-sync member and visible to
     * queries. After a failure, some parts may be stored. A retry with the same key stores only the
     * others. If some parts are or may be stored, the error is OutcomeUnknown, and its message says
     * how many events are stored.
     */
    void ingest(Ingest ingest, RequestMemory memory, Deadline deadline);
}
