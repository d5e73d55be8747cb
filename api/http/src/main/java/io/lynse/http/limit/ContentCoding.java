package io.lynse.http.limit;

import io.lynse.memory.RequestMemory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/** The compression formats that a client can use for an HTTP body or a gRPC message. */
public enum ContentCoding {
    GZIP,
    ZSTD,
    /** Deflate without a zlib header, which only Loki's push API accepts. */
    DEFLATE;

    /** The input buffer, plus zlib's window and state. */
    private static final int INFLATER_BYTES = GzipStream.BUFFER_BYTES + 48 * 1024;

    /** Returns the format with this lower-case name, or null unless all routes accept it. */
    public static @Nullable ContentCoding named(@Nullable String name) {
        return switch (name) {
            case "gzip", "x-gzip" -> GZIP;
            case "zstd" -> ZSTD;
            case null, default -> null;
        };
    }

    /**
     * Opens a decompressing stream, and charges its buffers to the request. The stream throws
     * {@link java.util.zip.ZipException} for invalid data, and {@link java.io.EOFException} for
     * truncated data.
     */
    public InputStream open(InputStream compressed, RequestMemory memory, ParsePacer pacer)
            throws IOException {
        if (this == ZSTD) return new ZstdStream(compressed, memory, pacer);
        memory.countHeap(INFLATER_BYTES);
        if (this == GZIP) return new GzipStream(compressed);
        return new InflaterInputStream(compressed, new Inflater(true), GzipStream.BUFFER_BYTES) {
            @Override
            public void close() throws IOException {
                inf.end();
                super.close();
            }
        };
    }

    /** Returns the name that headers use. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
