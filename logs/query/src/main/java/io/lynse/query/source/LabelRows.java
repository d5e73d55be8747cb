package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

/** The label sets of a segment or a block, on the heap. Thread-safe. */
public interface LabelRows {
    /**
     * Returns one event for each row, with the pushed labels and an empty line. A selector
     * therefore runs on the rows unchanged.
     */
    EventChunk sets();

    /** Decodes the counts, or returns null if the rows were written without them. */
    @Nullable LabelCounts counts();
}
