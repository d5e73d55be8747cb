package io.lynse.query.source;

import java.util.List;

/**
 * The summary object of a remote block. It includes the deleted events that wait for a rewrite. No
 * method blocks. Thread-safe.
 */
public interface BlockIndex {
    /**
     * Starts to find the chunks that can contain all texts. The result is {@link ChunkCandidates#ALL}
     * if no text has an id, or if the summary is lost.
     *
     * @param requiredTexts the texts of a query's {@link RequiredText}s and {@link RequiredValue}s
     */
    Pending<ChunkCandidates> lookUp(List<byte[]> requiredTexts);
}
