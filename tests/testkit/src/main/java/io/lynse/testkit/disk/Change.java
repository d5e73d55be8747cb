package io.lynse.testkit.disk;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A pending disk operation. All paths belong to the real file system. */
public sealed interface Change {

    /** Returns the affected path. For a rename, this is the old name. */
    Path path();

    /** Creates a new file. */
    record Create(Path path) implements Change {}

    /**
     * @param from the data to write, from position to limit. It is a duplicate, so watchers may
     *     consume it.
     */
    record Write(Path path, long position, ByteBuffer from) implements Change {}

    record Truncate(Path path, long bytes) implements Change {}

    record Sync(Path path) implements Change {}

    record SyncDirectory(Path path) implements Change {}

    /** Renames a file, replacing any existing target. */
    record Rename(Path path, Path to) implements Change {}

    record Delete(Path path) implements Change {}

    record MakeDirectory(Path path) implements Change {}

    record DeleteDirectory(Path path) implements Change {}
}
