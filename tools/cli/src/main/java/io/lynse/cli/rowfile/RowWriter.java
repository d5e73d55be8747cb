package io.lynse.cli.rowfile;

import java.io.Closeable;
import java.io.IOException;

/** Writes rows to a stream. Closing the writer frees its temporary files, but not the stream. */
public interface RowWriter extends Closeable {

    void write(FileRow row) throws IOException;

    /** Writes all remaining data to the stream. */
    void finish() throws IOException;
}
