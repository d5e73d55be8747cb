package io.lynse.streams.commit;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/** A mapped id file no longer has the records that were written to it. */
public final class CorruptIdsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CorruptIdsException(Path file, @Nullable Throwable cause) {
        super("the id file " + file + " is corrupt or unreadable", cause);
    }
}
