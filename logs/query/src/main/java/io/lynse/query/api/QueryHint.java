package io.lynse.query.api;

/**
 * A likely reason why a result is not what the user expects.
 *
 * @param suggestion what the user can change
 */
public record QueryHint(Code code, String message, String suggestion) {
    /** The names are the codes of the HTTP API. */
    public enum Code {
        UNKNOWN_FIELD,
        UNKNOWN_STREAM,
        DEFAULT_STREAM,
        AMBIGUOUS_SYNTAX,
        TIME_RANGE
    }
}
