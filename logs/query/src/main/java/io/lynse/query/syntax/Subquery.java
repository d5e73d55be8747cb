package io.lynse.query.syntax;

import io.lynse.query.api.QueryOutcome;

import java.util.List;

/**
 * A pipeline inside a query.
 *
 * @param position identifies the pipeline within the text; never {@link #MAIN}
 * @param columns the columns that are known before it runs; empty if its rows are whole events
 * @param type the type of its result
 */
public record Subquery(int position, List<String> columns, QueryOutcome.Type type) {
    /** The position of the query's main pipeline. */
    public static final int MAIN = 0;

    /**
     * Returns whether a command has derived this pipeline from its input, as in {@link
     * Subqueries#range}.
     */
    public boolean isProbe() {
        return position < 0;
    }
}
