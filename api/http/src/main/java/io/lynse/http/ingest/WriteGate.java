package io.lynse.http.ingest;

import java.util.Optional;

/**
 * A filter whose condition also applies to events that do not arrive over HTTP. Listeners find the
 * gates among the enabled filter registrations.
 */
public interface WriteGate {
    /** Returns why this node must not store events at the moment, or empty. Must not block. */
    Optional<String> refusal();

    /** Returns whether a refusal lasts as long as the process, so listeners should stay closed. */
    default boolean isPermanent() {
        return false;
    }
}
