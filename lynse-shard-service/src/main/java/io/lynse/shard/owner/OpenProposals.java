package io.lynse.shard.owner;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientRequest;
import org.jspecify.annotations.Nullable;

/** Tracks which of this node's pending proposals were appended to its log. An appended proposal may still commit, whatever Raft returns now and even after this node loses leadership. A proposal that was not appended never commits. */
final class OpenProposals {

    private record Key(ClientId proposer, long proposal) {}

    /**
     * The state of a pending proposal.
     *
     * @param waiters the number of calls that wait for it
     */
    private record Open(int waiters, boolean appended) {}

    private final Map<Key, Open> open = new ConcurrentHashMap<>();

    void begin(RaftClientRequest request) {
        open.merge(key(request), new Open(1, false), (known, _) -> new Open(known.waiters() + 1, known.appended()));
    }

    void appended(RaftClientRequest request) {
        open.computeIfPresent(key(request), (_, known) -> new Open(known.waiters(), true));
    }

    /** Removes one waiter, and returns whether the proposal was appended to the log. */
    boolean end(RaftClientRequest request) {
        Key key = key(request);
        @Nullable Open known = open.get(key);
        open.computeIfPresent(key, (_, now) -> now.waiters() == 1 ? null : new Open(now.waiters() - 1, now.appended()));
        return known != null && known.appended();
    }

    private static Key key(RaftClientRequest request) {
        return new Key(request.getClientId(), request.getCallId());
    }
}
