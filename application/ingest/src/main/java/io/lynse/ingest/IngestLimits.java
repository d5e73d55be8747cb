package io.lynse.ingest;

/** The size limits of log ingest. */
public final class IngestLimits {
    /** The maximum size of a body, after decompression. */
    public static final int BODY_BYTES_MAX = 100 << 20;

    /**
     * Events are larger than their lines. Up to this factor, they may exceed the limit of a body,
     * so that a body of ordinary lines is accepted at any permitted size.
     */
    private static final int ORDINARY_EXPANSION_MAX = 3;

    /** The maximum length of a line, without the whitespace around it. */
    public static final int LINE_BYTES_MAX = 1 << 20;

    /** The maximum encoded size of an item or OTLP record. It fits a fully escaped line. */
    public static final int ITEM_BYTES_MAX = 8 << 20;

    public static final String LINE_TOO_LONG = "the line exceeds the limit of 1 MiB";
    public static final String ITEM_TOO_LARGE = "the item exceeds the limit of 8 MiB";

    private IngestLimits() {}

    /** Returns the maximum size of the events of a decompressed body, and of its response. */
    public static long expandedBytesMax(long bodyBytes) {
        return Math.max(BODY_BYTES_MAX, ORDINARY_EXPANSION_MAX * bodyBytes);
    }
}
