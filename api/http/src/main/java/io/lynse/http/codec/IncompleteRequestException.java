package io.lynse.http.codec;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Thrown when the client disconnects, or sends fewer bytes than it declared. */
public final class IncompleteRequestException extends UncheckedIOException {

    private static final long serialVersionUID = 1;

    public IncompleteRequestException(IOException cause) {
        super(cause);
    }
}
