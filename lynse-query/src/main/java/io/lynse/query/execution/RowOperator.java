package io.lynse.query.execution;

import java.util.Map;

/** One command on the coordinator. It pushes its output to the next operator. Not thread-safe. */
interface RowOperator {
    /** Receives a row. Returns false if no further row can change the result. */
    boolean accept(Map<String, Object> row);

    /** Ends the input. A command that needs all its input produces its output here. */
    void finish();
}
