package io.lynse.cli.rowfile;

import java.io.IOException;
import java.util.List;

/** A file whose layout is known. Its rows can be read any number of times. */
public interface RowSource {

    RowReader open() throws IOException;

    /** Returns lines that tell the user how the file is interpreted. */
    List<String> description();

    /** Returns the file name and the place of a {@link FileRow#position}, for a message. */
    String locate(long position);
}
