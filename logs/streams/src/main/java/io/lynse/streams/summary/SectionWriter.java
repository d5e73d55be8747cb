package io.lynse.streams.summary;

import io.lynse.streams.segment.SegmentFile;

import java.io.IOException;

/** Derives sections of one summary from the segments of its block. */
public interface SectionWriter {
    /** Reads the next segment, which is local and verified. It may be closed after the call. */
    void add(SegmentFile segment) throws IOException;

    void finish(SummaryOutput out) throws IOException;

    /** Releases the memory of the writer, whether or not it has finished. */
    default void close() {}
}
