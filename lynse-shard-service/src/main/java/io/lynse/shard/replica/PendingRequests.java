package io.lynse.shard.replica;

import io.lynse.shard.replication.RequestResult;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The requests to which the protocol has not replied yet. Confined to the member loop. */
final class PendingRequests {

    /**
     * The callbacks of a request.
     *
     * @param onAbandoned called with the reason if there will be no reply
     */
    private record Callbacks(Consumer<RequestResult> onReply, Consumer<String> onAbandoned) {}

    private final Map<Long, Callbacks> pending = new HashMap<>();
    private long lastId;

    /** Registers a request and returns the id that its reply will carry. */
    long add(Consumer<RequestResult> onReply, Consumer<String> onAbandoned) {
        pending.put(++lastId, new Callbacks(onReply, onAbandoned));
        return lastId;
    }

    void complete(long request, RequestResult result) {
        Callbacks callbacks = pending.remove(request);
        if (callbacks != null) callbacks.onReply.accept(result);
    }

    void abandonAll(String reason) {
        List<Callbacks> all = List.copyOf(pending.values());
        pending.clear();
        all.forEach(callbacks -> callbacks.onAbandoned.accept(reason));
    }
}
