package io.lynse.streams.segment;

import io.lynse.query.event.EventBatch;

import java.io.IOException;
import java.nio.file.Path;

/** Writes one segment file. Not thread-safe. */
public final class SegmentFileWriter implements AutoCloseable {
    private SegmentFileWriter() {}

    /** Creates the file, or truncates it if it exists. */
    public static SegmentFileWriter create(Path path, Compression compression) throws IOException {
        return new SegmentFileWriter();
    }

    public void add(long firstSequence, EventBatch batch) throws IOException {}

    public void addAll(SegmentFile source) throws IOException {}

    /** Completes and closes the file, without an fsync. */
    public SegmentDescription finish() throws IOException {
        throw new IOException("not implemented");
    }

    /** Closes the file, and deletes it unless {@link #finish} succeeded. */
    @Override
    public void close() throws IOException {}
}
