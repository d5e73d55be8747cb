package io.lynse.embeddings;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

/**
 * The endpoint has refused a single text. The embedder's error has this cause, so that a caller can
 * name the text's place in its request.
 */
final class RefusedTextException extends Exception {

    private final int index;
    private final int status;

    /**
     * @param index the position of the text in the list that was given to the embedder
     */
    RefusedTextException(int index, int status) {
        super("HTTP " + status, null, false, false);
        this.index = index;
        this.status = status;
    }

    int index() {
        return index;
    }

    /** Returns the error for the client. */
    LynseException toError(String subject) {
        String reason =
                "cannot embed %s: the embeddings endpoint returned HTTP %d for this text alone. The text is probably too long for the model. Shorten it, or split it into chunks."
                        .formatted(subject, status);
        return new LynseException(LynseError.invalid(subject, reason), this);
    }
}
