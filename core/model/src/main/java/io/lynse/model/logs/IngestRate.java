package io.lynse.model.logs;

/**
 * The ingest rate of each stream that a pattern matches. Rates are matched apart from {@link
 * RetentionRule}s, so that neither can shadow the other.
 *
 * @param bytesPerSecond the limit on the encoded events that one process accepts for one stream
 */
public record IngestRate(StreamPattern pattern, long bytesPerSecond) {
    public IngestRate {
        if (bytesPerSecond < 1)
            throw new IllegalArgumentException(
                    "ingest_bytes_per_second must be above 0: " + bytesPerSecond);
    }
}
