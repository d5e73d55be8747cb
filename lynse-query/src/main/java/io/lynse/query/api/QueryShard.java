package io.lynse.query.api;

import io.lynse.model.Deadline;

/**
 * One shard group, as the query engine calls it. The engine encodes the requests and the responses,
 * so transports only carry bytes.
 */
public interface QueryShard {
    /** Returns the name for error messages. */
    String name();

    /**
     * Runs a request on a member that has applied every acknowledged write. Blocks. A request
     * changes nothing, so it may be retried on another member. A shard that cannot be reached
     * throws LynseException with Unavailable.
     *
     * @return the response, or an empty array if the shard is known to have no streams
     */
    byte[] execute(byte[] request, Deadline deadline);
}
