package io.lynse.query.api;

import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * One shard group, as the query engine calls it. The engine encodes the requests and the responses,
 * so transports only carry bytes.
 */
public interface QueryShard {
    /**
     * Passes the shards to a blocking round of calls, and then those that have appeared meanwhile.
     * The first shard rejects a coordinator whose metadata lacks a shard with events. Once it has
     * responded, the coordinator's list is therefore complete.
     *
     * @param current returns the shards. A later list can have more shards at its end.
     */
    static void inRounds(Supplier<List<QueryShard>> current, Consumer<List<QueryShard>> round) {
        int called = 0;
        for (List<QueryShard> all = current.get(); called < all.size(); all = current.get()) {
            round.accept(all.subList(called, all.size()));
            called = all.size();
        }
    }

    /** Returns the name for error messages. */
    String name();

    /**
     * Returns this shard for the requests of one query, which prefer to stay on one member. This
     * shard itself calls the primary.
     */
    default QueryShard forQuery(ReadContext.From from) {
        return this;
    }

    /**
     * Returns this shard for a request that reads no event before the given time. The time only
     * affects the choice of a member.
     */
    default QueryShard readingSince(long minTimeNanos) {
        return this;
    }

    /**
     * Runs a request on a member that has applied every acknowledged write. Blocks. A request
     * changes nothing, so it may be retried on another member. A shard that cannot be reached
     * throws LynseException with Unavailable.
     *
     * @return the response, or an empty array if the shard is known to have no streams
     */
    byte[] execute(byte[] request, Deadline deadline);

    /**
     * Runs a request whose response can be large.
     *
     * @param reserve receives the size of the response, if possible before the response is
     *     allocated. It may block, or throw to end the call. A retry calls it again.
     */
    default byte[] execute(byte[] request, LongConsumer reserve, Deadline deadline) {
        byte[] response = execute(request, deadline);
        reserve.accept(response.length);
        return response;
    }
}
