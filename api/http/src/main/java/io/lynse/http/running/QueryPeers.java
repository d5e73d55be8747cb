package io.lynse.http.running;

import io.lynse.http.error.LogErrors;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** Reaches the queries and the usage of the other processes that coordinate queries. */
public interface QueryPeers {

    /** The query string that restricts a request to the process that receives it. */
    String LOCAL = "local=true";

    /** Returns the name of this process. */
    String self();

    /** Returns the queries of the other processes, as the route lists them. Blocks briefly. */
    default Replies<Map<String, Object>> list(Viewer viewer) {
        return new Replies<>(List.of(), List.of());
    }

    /** Cancels a query elsewhere, and returns the name of the process that had it, if any. */
    default Replies<String> cancel(String id, Viewer viewer) {
        return new Replies<>(List.of(), List.of());
    }

    /** Returns the usage of keys on the other processes, as the route lists it. */
    default Replies<Map<String, Object>> usage(Viewer viewer) {
        return new Replies<>(List.of(), List.of());
    }

    /** Returns the processes that a request with this query string covers. */
    default QueryPeers select(@Nullable String queryString) {
        return switch (queryString) {
            case null -> this;
            case "", "local=false" -> this;
            case LOCAL -> this::self;
            default ->
                    throw LogErrors.validation("the only parameter is local, with true or false");
        };
    }

    /**
     * The combined responses of the other processes.
     *
     * @param unreachable the names of the processes that gave no complete response, or lack the
     *     route
     */
    record Replies<T>(List<T> values, List<String> unreachable) {}
}
