package io.lynse.ingest;

/**
 * Reports an index name that cannot name a stream. The exception is checked because each caller
 * must decide whether one event or the whole request fails.
 */
public final class InvalidIndexException extends Exception {
    private static final long serialVersionUID = 1;

    private final String reason;

    InvalidIndexException(String reason) {
        super(reason, null, false, false);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
