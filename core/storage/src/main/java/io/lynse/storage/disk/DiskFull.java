package io.lynse.storage.disk;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Distinguishes a full disk from other I/O errors. Java exposes the difference only in the
 * operating system's error message.
 */
public final class DiskFull {

    private static final List<String> MESSAGES =
            List.of(
                    "No space left on device",
                    "Disk quota exceeded",
                    "not enough space on the disk");

    private DiskFull() {}

    /** Returns whether the failure or any of its causes is an out-of-space error. */
    public static boolean isCauseOf(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (MESSAGES.stream().anyMatch(message::contains)) return true;
        }
        return false;
    }
}
