package io.lynse.http.ingest;

import io.lynse.http.error.HttpRejection;

/** The size limits of log ingest. */
public final class IngestLimits {
    /** The maximum size of a body, after decompression. */
    public static final int BODY_BYTES_MAX = 100 << 20;

    /** The maximum length of a line, without the whitespace around it. */
    public static final int LINE_BYTES_MAX = 1 << 20;

    /** The maximum encoded size of an item or OTLP record. It fits a fully escaped line. */
    public static final int ITEM_BYTES_MAX = 8 << 20;

    public static final String LINE_TOO_LONG = "the line exceeds the limit of 1 MiB";
    public static final String ITEM_TOO_LARGE = "the item exceeds the limit of 8 MiB";

    private IngestLimits() {}

    static HttpRejection bodyTooLarge() {
        return new HttpRejection(
                413,
                "INVALID_REQUEST",
                "The body exceeds the limit of 100 MiB after decompression. Nothing was stored."
                        + " Send smaller batches.");
    }
}
