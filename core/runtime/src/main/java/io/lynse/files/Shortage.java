package io.lynse.files;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The I/O errors that leave the files intact, and that can end without a restart. Java exposes the
 * difference from other errors only in the operating system's message.
 */
public enum Shortage {
    /** ENOSPC or EDQUOT. */
    DISK_SPACE("No space left on device", "Disk quota exceeded", "not enough space on the disk"),
    /** EMFILE or ENFILE. The second message is that of musl. */
    FILE_DESCRIPTORS("Too many open files", "No file descriptors available");

    private final List<String> messages;

    Shortage(String... messages) {
        this.messages = List.of(messages);
    }

    /** Returns whether the failure or one of its causes is a shortage of either kind. */
    public static boolean anyIsCauseOf(@Nullable Throwable failure) {
        return DISK_SPACE.isCauseOf(failure) || FILE_DESCRIPTORS.isCauseOf(failure);
    }

    /** Returns the condition that ends the shortage behind a failure, for use after "when". */
    public static String endCondition(Throwable failure) {
        return FILE_DESCRIPTORS.isCauseOf(failure)
                ? "the process has free file descriptors"
                : "the disk has free space";
    }

    /** Returns whether the failure or one of its causes is this shortage. */
    public boolean isCauseOf(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = String.valueOf(cause.getMessage());
            if (messages.stream().anyMatch(message::contains)) return true;
        }
        return false;
    }
}
