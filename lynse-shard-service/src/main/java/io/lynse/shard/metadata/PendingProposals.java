package io.lynse.shard.metadata;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which of this node's pending proposals were appended to its log. An appended proposal may
 * still commit, whatever Raft returns now and even after this node loses leadership. A proposal
 * that was not appended never commits.
 */
final class PendingProposals {

    private record Key(ClientId proposer, long proposal) {}

    /**
     * The state of a pending proposal.
     *
     * @param waiters the number of calls that wait for it
     */
    private record Pending(int waiters, boolean appended) {}

    private final Map<Key, Pending> pending = new ConcurrentHashMap<>();

    void begin(RaftClientRequest request) {
        pending.merge(
                key(request),
                new Pending(1, false),
                (existing, _) -> new Pending(existing.waiters() + 1, existing.appended()));
    }

    void markAppended(RaftClientRequest request) {
        pending.computeIfPresent(
                key(request), (_, existing) -> new Pending(existing.waiters(), true));
    }

    /** Removes one waiter, and returns whether the proposal was appended to the log. */
    boolean end(RaftClientRequest request) {
        Key key = key(request);
        @Nullable Pending existing = pending.get(key);
        pending.computeIfPresent(
                key,
                (_, current) ->
                        current.waiters() == 1
                                ? null
                                : new Pending(current.waiters() - 1, current.appended()));
        return existing != null && existing.appended();
    }

    private static Key key(RaftClientRequest request) {
        return new Key(request.getClientId(), request.getCallId());
    }
}
