package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

/**
 * Receives durability events on the log thread. Callbacks must be fast and must never wait for the
 * log.
 */
public interface DurabilityListener {

    /**
     * Called when all entries up to this LSN are durable. The LSNs increase, except after a
     * truncation.
     */
    void durable(Lsn upTo);

    /**
     * Called when the log has failed permanently. The state of entries after the last durable one
     * is unknown.
     */
    void failed(LogFailedException cause);
}
