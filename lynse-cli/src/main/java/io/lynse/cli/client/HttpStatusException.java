package io.lynse.cli.client;

/** Thrown when the HTTP response status is not 200. */
public final class HttpStatusException extends RuntimeException {

    private final int status;

    HttpStatusException(String path, int status, String error) {
        super("%s returned HTTP %d: %s".formatted(path, status, error));
        this.status = status;
    }

    /** Returns whether the request had no effect and may succeed later. */
    public boolean isTemporary() {
        return status == 429 || status == 503;
    }

    /**
     * Returns whether the failure is temporary or the outcome is unknown. An idempotent request can
     * be retried in both cases.
     */
    public boolean isRetryableIfIdempotent() {
        return isTemporary() || status == 504;
    }
}
