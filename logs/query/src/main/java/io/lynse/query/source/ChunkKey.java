package io.lynse.query.source;

/**
 * Identifies the immutable events of one chunk in the {@link ChunkCache}. The marker caches of its
 * first and last events serve as identities, because they live as long as those events and refer to
 * no data. A memtable chunk that grows therefore gets a new key.
 *
 * @param size the number of events
 */
public record ChunkKey(EscapeMarker.Cache first, EscapeMarker.Cache last, int size) {}
