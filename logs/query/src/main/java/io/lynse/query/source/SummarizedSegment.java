package io.lynse.query.source;

import java.util.Optional;
import java.util.concurrent.Future;

/** A segment that can be described without downloading it. Compared by identity. Thread-safe. */
public interface SummarizedSegment {
    /** Returns the number of chunks. */
    int chunkCount();

    /**
     * Starts to read the summary, unless it is cached. Wait for it with {@link ScanWait}. The
     * result is empty if the segment has too many fields or sources.
     */
    Future<Optional<SegmentSummary>> summary();
}
