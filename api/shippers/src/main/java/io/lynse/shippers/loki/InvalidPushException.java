package io.lynse.shippers.loki;

/** Refuses one entry of a push request, or the entries that share a label set. */
final class InvalidPushException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidPushException(String reason) {
        super(reason, null, false, false);
    }
}
