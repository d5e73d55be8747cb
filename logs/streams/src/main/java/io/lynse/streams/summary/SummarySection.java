package io.lynse.streams.summary;

import io.lynse.query.source.Resolution;

/** The parts of a block summary. A reader ignores unknown tags, so a new format gets a new tag. */
public enum SummarySection {
    /** The last {@code SegmentIndex.tailBytes} bytes of each segment, in the block's order. */
    CHUNK_INDEXES(1),
    /** See {@link IdPage}. */
    IDS(2),
    // See BlockLabels.
    LABEL_TOTALS(3),
    LABELS_BY_HOUR(4),
    LABELS_BY_FIVE_MINUTES(5),
    LABELS_BY_MINUTE(6);

    final int tag;

    SummarySection(int tag) {
        this.tag = tag;
    }

    public static SummarySection ofLabels(Resolution resolution) {
        return switch (resolution) {
            case WHOLE -> LABEL_TOTALS;
            case HOUR -> LABELS_BY_HOUR;
            case FIVE_MINUTES -> LABELS_BY_FIVE_MINUTES;
            case MINUTE -> LABELS_BY_MINUTE;
        };
    }
}
