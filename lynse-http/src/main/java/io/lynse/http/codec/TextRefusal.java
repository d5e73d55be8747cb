package io.lynse.http.codec;

import org.jspecify.annotations.Nullable;

/** Rejects a request that cannot be parsed, with a plain-text response. It mirrors the errors that LynseDB's web framework produces itself. */
public final class TextRefusal extends RuntimeException {

    private final int status;
    private final String text;

    public TextRefusal(int status, String text) {
        super(text, null, false, false);
        this.status = status;
        this.text = text;
    }

    /** Returns the rejection of a JSON body that is malformed or has a value of the wrong type. */
    public static TextRefusal json(String reason) {
        return new TextRefusal(400, "Json deserialize error: " + reason);
    }

    /** Returns the rejection of a missing or invalid query parameter. */
    public static TextRefusal query(String reason) {
        return new TextRefusal(400, "Query deserialize error: " + reason);
    }

    /** Returns the rejection of a non-JSON content type on a JSON route. */
    public static TextRefusal contentType(@Nullable String received) {
        return new TextRefusal(400, "Content type error: expected Content-Type: application/json, got "
                + (received == null ? "no Content-Type header" : received));
    }

    public int status() {
        return status;
    }

    public String text() {
        return text;
    }
}
