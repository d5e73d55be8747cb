package io.lynse.cli.query;

import tools.jackson.databind.JsonNode;

/** Prints rows in one output format. Memory use does not grow with the number of rows. */
public interface RowPrinter extends AutoCloseable {

    /** Prints a row, or buffers it. */
    void print(JsonNode row);

    /** Prints the buffered rows. */
    @Override
    default void close() {}
}
