package io.lynse.files;

import org.jspecify.annotations.Nullable;

/** Cleans up after an operation that failed with files open. */
public final class Closeables {

    private Closeables() {}

    /** Closes a resource, if there is one. A failure to close is added to the original failure. */
    public static void closeAfter(Exception cause, @Nullable AutoCloseable opened) {
        if (opened == null) return;
        try {
            opened.close();
        } catch (Exception failure) {
            cause.addSuppressed(failure);
        }
    }
}
