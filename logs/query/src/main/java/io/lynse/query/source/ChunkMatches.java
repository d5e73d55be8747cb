package io.lynse.query.source;

/**
 * Some events of a chunk.
 *
 * @param sequences their sequence numbers, in ascending order
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ChunkMatches(EventChunk chunk, long[] sequences) {}
