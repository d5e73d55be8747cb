package io.lynse.query.api;

import java.util.Map;

/**
 * Receives the rows of a result, on a query thread, which does not have the caller's scoped values.
 * A {@link TailSession} uses the calling thread instead. An exception from a sink ends the query.
 */
public interface RowSink {
    /**
     * Receives one row.
     *
     * @param row the fields in output order; an absent field is null. A value is a String, Long,
     *     Double, Boolean, Instant, or a List of these.
     */
    void accept(Map<String, Object> row);
}
