package io.lynse.cli.csv;

import io.lynse.cli.rowfile.RowFileException;

/** Creates the exception for a problem at a line of one input. */
@FunctionalInterface
interface LineErrors {

    /** For callers that report a problem in their own words. */
    LineErrors UNNAMED = (line, problem) -> new RowFileException("line " + line, problem);

    RowFileException error(long line, String problem);
}
