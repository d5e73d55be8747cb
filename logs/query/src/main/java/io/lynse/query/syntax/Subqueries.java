package io.lynse.query.syntax;

/** Parses the pipelines inside a query. */
public interface Subqueries {
    /** The columns of the result of {@link #range}. */
    String MIN = "min";

    String MAX = "max";

    /** Parses the text between two brackets. */
    Subquery parse(Arguments text);

    /** Returns a pipeline that reads all events of a stream. */
    Subquery stream(Word name);

    /** Returns whether the current command has no sources and no commands before it. */
    boolean isAtStart();

    /** Returns the pipeline that {@code $name = ...;} has defined. */
    Subquery named(Word name);

    /**
     * Returns a pipeline that finds the extremes of a field in the input of the current command.
     */
    Subquery range(String field, int position);
}
