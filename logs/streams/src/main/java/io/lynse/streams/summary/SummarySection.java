package io.lynse.streams.summary;

/** The parts of a block summary. A reader ignores unknown tags, so a new format gets a new tag. */
public enum SummarySection {
    /** The last {@code SegmentIndex.tailBytes} bytes of each segment, in the block's order. */
    CHUNK_INDEXES(1),
    /** See {@link IdPage}. */
    IDS(2);

    final int tag;

    SummarySection(int tag) {
        this.tag = tag;
    }
}
