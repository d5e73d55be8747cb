package io.lynse.http.running;

import java.util.List;
import java.util.Map;

/** Reaches the query registries of the other processes that coordinate queries. */
public interface QueryPeers {

    /** Returns the name of this process. */
    String self();

    /** Returns the queries of the other processes, as the route lists them. Blocks briefly. */
    default Replies<Map<String, Object>> list() {
        return new Replies<>(List.of(), List.of());
    }

    /** Cancels a query elsewhere, and returns the name of the process that had it, if any. */
    default Replies<String> cancel(String id) {
        return new Replies<>(List.of(), List.of());
    }

    /**
     * The combined responses of the other processes.
     *
     * @param unreachable the names of the processes that did not respond, or lack the route
     */
    record Replies<T>(List<T> values, List<String> unreachable) {}
}
