package io.lynse.shard.membership;

import io.lynse.model.version.FormatLevel;
import io.lynse.storage.directory.AtomicFile;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The empty file {@code finalized-LEVEL}, which enables the formats of a {@link FormatLevel} on a
 * standalone node. Older releases ignore it. A new directory counts as finalized, but gets the file
 * only with its first write, because it may still be restored or join a cluster. Thread-safe.
 */
final class FinalizedMarker {
    private final Path directory;
    private volatile int level = FormatLevel.VECTORS.number();

    FinalizedMarker(Path directory, boolean isNew) {
        this.directory = directory;
        for (int each = FormatLevel.PACKS.number(); each <= FormatLevel.CURRENT.number(); each++) {
            if (isNew || Files.exists(file(each))) level = each;
        }
    }

    int level() {
        return level;
    }

    /** Stores the level durably, or throws UncheckedIOException. */
    synchronized void set(int value) {
        // Each release looks for the file of its own level.
        for (int each = FormatLevel.PACKS.number(); each <= FormatLevel.CURRENT.number(); each++) {
            if (each <= value) {
                AtomicFile.write(file(each), new byte[0]);
            } else if (Files.exists(file(each))) {
                AtomicFile.delete(file(each));
            }
        }
        level = value;
    }

    /** Stores the level of a new directory. */
    synchronized void persist() {
        if (level >= FormatLevel.PACKS.number() && !Files.exists(file(level))) set(level);
    }

    private Path file(int of) {
        return directory.resolve("finalized-" + of);
    }
}
