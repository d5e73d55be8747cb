package io.lynse.shard.membership;

import io.lynse.model.FormatLevel;
import io.lynse.storage.directory.AtomicFile;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The empty file {@code finalized-LEVEL}, which enables the formats of a {@link FormatLevel} on a
 * standalone node. Older releases ignore it. A new directory counts as finalized, but gets the file
 * only with its first write, because it may still be restored or join a cluster. Thread-safe.
 */
final class FinalizedMarker {
    private final Path file;
    private volatile boolean finalized;

    FinalizedMarker(Path directory, boolean isNew) {
        file = directory.resolve("finalized-" + FormatLevel.PACKS);
        finalized = isNew || Files.exists(file);
    }

    boolean isSet() {
        return finalized;
    }

    /** Stores the value durably, or throws UncheckedIOException. */
    synchronized void set(boolean value) {
        if (value) {
            AtomicFile.write(file, new byte[0]);
        } else if (Files.exists(file)) {
            AtomicFile.delete(file);
        }
        finalized = value;
    }

    /** Stores the value of a new directory. */
    synchronized void persist() {
        if (finalized && !Files.exists(file)) set(true);
    }
}
