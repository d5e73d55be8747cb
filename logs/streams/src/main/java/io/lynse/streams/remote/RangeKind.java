package io.lynse.streams.remote;

/** Decides how ranges are requested and cached. */
enum RangeKind {
    /**
     * Bytes that rule out chunks. They are scattered, so long gaps would fetch most of the columns
     * too.
     */
    INDEX(16 << 10),

    /** All other bytes. One of several parallel requests costs about as much as the longest gap. */
    DATA(64 << 10);

    /** The longest gap between two ranges of one request. */
    final int gapBytesMax;

    RangeKind(int gapBytesMax) {
        this.gapBytesMax = gapBytesMax;
    }
}
