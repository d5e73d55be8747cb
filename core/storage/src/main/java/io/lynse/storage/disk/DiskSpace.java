package io.lynse.storage.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reports the size and free space of a disk. Tests implement it to simulate a full disk. Methods
 * throw {@link UncheckedIOException} on failure.
 */
public interface DiskSpace {

    /** Returns the number of bytes that this process can still write. */
    long freeBytes();

    long totalBytes();

    /**
     * Returns the space of the file system that contains the directory. The directory must exist by
     * the first query.
     */
    static DiskSpace of(Path directory) {
        boolean local = directory.getFileSystem().equals(FileSystems.getDefault());
        return new DiskSpace() {
            @Override
            public long freeBytes() {
                // A FileStore parses the mount table. Only it can distinguish 0 from an error.
                long bytes = local ? directory.toFile().getUsableSpace() : 0;
                if (bytes > 0) return bytes;
                try {
                    return Files.getFileStore(directory).getUsableSpace();
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }

            @Override
            public long totalBytes() {
                long bytes = local ? directory.toFile().getTotalSpace() : 0;
                if (bytes > 0) return bytes;
                try {
                    return Files.getFileStore(directory).getTotalSpace();
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
        };
    }
}
