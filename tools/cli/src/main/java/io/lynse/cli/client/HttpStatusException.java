package io.lynse.cli.client;

/** Thrown when the HTTP response status is not 200, or the body is not from this API. */
public final class HttpStatusException extends RuntimeException {

    /** Follows the message of a 403, in which the server names the missing role. */
    static final String ROLE_ADVICE =
            "\nPass a key with the required role in --api-key or LYNSE_API_KEY.";

    private final int status;
    private final boolean hasMessage;
    private final boolean sentKey;

    HttpStatusException(String path, int status, String error, boolean sentKey) {
        super("%s returned HTTP %d: %s".formatted(path, status, error));
        this.status = status;
        this.hasMessage = !error.isEmpty();
        this.sentKey = sentKey;
    }

    /** Returns the message, with the action for a key problem, safe for a terminal. */
    public String explanation() {
        String message = TerminalText.escapeExcept(String.valueOf(getMessage()).strip(), "\n");
        if (status == 403) return message + ROLE_ADVICE;
        if (status != 401) return message;
        return message
                + (sentKey
                        ? "\nThe server rejected the API key."
                        : "\nThe server requires an API key, and none was sent.")
                + " Pass the server's client key with --api-key or LYNSE_API_KEY.";
    }

    /** Returns whether a proxy received no valid response from the server. */
    public boolean isBadGateway() {
        return status == 502;
    }

    /** Returns whether the server rejected the request as invalid. */
    public boolean isBadRequest() {
        return status == 400;
    }

    /** Returns whether the key lacks a role or a scope. */
    public boolean isForbidden() {
        return status == 403;
    }

    /** Returns whether the status is 404. The route or the named object may be missing. */
    public boolean isNotFound() {
        return status == 404;
    }

    /** Returns whether the request or its response exceeds a size limit. */
    public boolean isTooLarge() {
        return status == 413;
    }

    /** Returns whether the server lacks the route. Such a 404 has an empty body. */
    public boolean isUnknownRoute() {
        return isNotFound() && !hasMessage;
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
