package io.lynse.streams.segment;

import java.io.IOException;

/** Positional reads of the bytes of one segment. Implementations are thread-safe. */
public interface SegmentInput extends AutoCloseable {
    /** Returns the name of the segment for error messages. */
    String name();

    long length() throws IOException;

    /**
     * Fills the first {@code length} bytes of {@code into}.
     *
     * @throws CorruptSegmentException if the segment is missing or ends too early
     */
    void read(long position, byte[] into, int length) throws IOException;

    @Override
    void close();
}
