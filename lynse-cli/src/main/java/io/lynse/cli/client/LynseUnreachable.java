package io.lynse.cli.client;

import java.net.URI;

/** Thrown when a request receives no response. */
public final class LynseUnreachable extends RuntimeException {

    LynseUnreachable(URI uri, Throwable cause) {
        super(
                "no response from "
                        + uri
                        + " ("
                        + (cause.getMessage() == null
                                ? cause.getClass().getSimpleName()
                                : cause.getMessage())
                        + ")",
                cause);
    }
}
