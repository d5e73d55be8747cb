package io.lynse.cli.rowfile;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;

/** One pass over the rows of a file. */
public interface RowReader extends Closeable {

    /**
     * Returns the next row, or null at the end of the file.
     *
     * @throws RowFileException if the row is invalid
     */
    @Nullable FileRow read() throws IOException;
}
