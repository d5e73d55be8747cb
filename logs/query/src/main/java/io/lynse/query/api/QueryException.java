package io.lynse.query.api;

import io.lynse.error.ReasonCode;

import org.jspecify.annotations.Nullable;

/** A query was rejected or has exceeded a limit. */
public final class QueryException extends RuntimeException {
    /** The names are the error codes of the HTTP API. */
    public enum Code {
        INVALID_QUERY,
        QUERY_TOO_LARGE,
        QUERY_MEMORY_EXCEEDED,
        UNSUPPORTED_COMMAND,
        SHARDS_UNAVAILABLE,
        EMBEDDINGS_UNAVAILABLE,
        QUERY_TIMEOUT,
        TOO_MANY_REQUESTS
    }

    private final Code code;
    private final ReasonCode reasonCode;
    private final @Nullable String suggestion;

    public QueryException(Code code, String message, @Nullable String suggestion) {
        this(code, message, suggestion, ReasonCode.NONE);
    }

    public QueryException(
            Code code, String message, @Nullable String suggestion, ReasonCode reasonCode) {
        super(message);
        this.reasonCode = reasonCode;
        this.code = code;
        this.suggestion = suggestion;
    }

    /** Returns whether the same request would fail again, whatever the state of the node. */
    public boolean isCausedByText() {
        return switch (code) {
            case INVALID_QUERY, QUERY_TOO_LARGE, UNSUPPORTED_COMMAND, QUERY_MEMORY_EXCEEDED -> true;
            case TOO_MANY_REQUESTS, SHARDS_UNAVAILABLE, EMBEDDINGS_UNAVAILABLE, QUERY_TIMEOUT ->
                    false;
        };
    }

    public Code code() {
        return code;
    }

    /** Returns what the user can change, or null. */
    public @Nullable String suggestion() {
        return suggestion;
    }

    /** Returns the specific cause, which is not sent to clients. */
    public ReasonCode reasonCode() {
        return reasonCode;
    }
}
