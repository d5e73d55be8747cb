package io.lynse.qdrant.server;

import io.lynse.model.request.Deadline;

import java.net.http.HttpResponse;
import java.util.Optional;

/** What the API needs from the service that hosts it. Each service provides one bean. */
public interface Deployment {

    /** Throws if this process must not serve collections. Must be cheap. */
    default void requireServing() {}

    /**
     * Posts a request to an internal route of the leader, and waits until this process sees the
     * changes that the request made.
     *
     * @param target the path and the query
     * @return the response, or empty if this process must execute the request itself
     */
    default Optional<HttpResponse<byte[]>> postToLeader(
            String target, byte[] body, Deadline deadline) {
        return Optional.empty();
    }
}
