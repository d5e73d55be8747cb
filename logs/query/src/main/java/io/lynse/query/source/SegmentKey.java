package io.lynse.query.source;

/**
 * Identifies the immutable events of one segment in the caches of this process. Compared by
 * identity, so a rewritten segment never gets the entries of its predecessor.
 */
public final class SegmentKey {}
