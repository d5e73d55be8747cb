package io.lynse.http.snapshot;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;

/** Reaches the other processes that can hold snapshot files. A standalone node has no such bean. */
public interface SnapshotPeers {

    /** Returns the addresses of the other coordinators. */
    List<String> others();

    /**
     * Posts a request without a body to another coordinator.
     *
     * @param target the path and the query
     * @throws io.lynse.error.LynseException Unavailable if no response arrives
     */
    HttpResponse<byte[]> post(String address, String target);

    /**
     * Posts a request without a body to the leader, and waits until its work is complete.
     *
     * @return the response, or empty if this process must execute the request itself
     */
    Optional<HttpResponse<byte[]>> postToLeader(String target);
}
