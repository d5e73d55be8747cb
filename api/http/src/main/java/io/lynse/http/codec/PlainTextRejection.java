package io.lynse.http.codec;

import org.jspecify.annotations.Nullable;

/**
 * Rejects a request that cannot be parsed, with a plain-text response. It mirrors the errors that
 * LynseDB's web framework produces itself.
 */
public final class PlainTextRejection extends RuntimeException {

    private static final String JSON_PREFIX = "Json deserialize error: ";

    private final int status;
    private final String text;

    public PlainTextRejection(int status, String text) {
        super(text, null, false, false);
        this.status = status;
        this.text = text;
    }

    /** Returns the rejection of a JSON body that is malformed or has a value of the wrong type. */
    public static PlainTextRejection json(String reason) {
        return new PlainTextRejection(400, JSON_PREFIX + reason);
    }

    /** Returns the rejection of a missing or invalid query parameter. */
    public static PlainTextRejection query(String reason) {
        return new PlainTextRejection(400, "Query deserialize error: " + reason);
    }

    /** Returns the rejection of a non-JSON content type on a JSON route. */
    public static PlainTextRejection contentType(@Nullable String received) {
        return new PlainTextRejection(
                400,
                "Content type error: expected Content-Type: application/json, got "
                        + (received == null ? "no Content-Type header" : received));
    }

    /** Returns whether {@link #json} created this rejection. */
    public boolean isAboutJson() {
        return text.startsWith(JSON_PREFIX);
    }

    /** Returns the reason that was passed to {@link #json}. */
    String jsonReason() {
        return text.substring(JSON_PREFIX.length());
    }

    public int status() {
        return status;
    }

    public String text() {
        return text;
    }
}
