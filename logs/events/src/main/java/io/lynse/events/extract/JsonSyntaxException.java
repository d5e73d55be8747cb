package io.lynse.events.extract;

/** The input is not valid JSON. It has no stack trace, because many log lines cause it. */
public final class JsonSyntaxException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public JsonSyntaxException(String reason) {
        super(reason, null, false, false);
    }
}
