package io.lynse.query.source;

/**
 * Identifies the immutable events of one segment in the caches of this process. Compared by
 * identity, so a rewritten segment never gets the entries of its predecessor.
 */
public final class SegmentKey {
    private final int chunkCount;

    public SegmentKey(int chunkCount) {
        this.chunkCount = chunkCount;
    }

    public int chunkCount() {
        return chunkCount;
    }
}
