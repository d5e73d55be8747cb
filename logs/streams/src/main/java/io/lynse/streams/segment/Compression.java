package io.lynse.streams.segment;

/** The compression of the data that a writer encodes. A reader supports both. */
public enum Compression {
    LZ4,
    ZSTD
}
