package io.lynse.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** The steps that make a change to a file survive a power failure. */
public final class DurableFiles {

    private DurableFiles() {}

    /** Makes a file's content durable, or the creations, renames and deletions in a directory. */
    public static void fsync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Makes the creation, rename or deletion of a file durable. */
    public static void fsyncParent(Path file) throws IOException {
        fsync(
                Objects.requireNonNull(
                        file.toAbsolutePath().getParent(), "the file has no parent directory"));
    }

    /** Writes all bytes to a channel, fsyncs the file, and closes the channel. */
    public static void writeAndClose(FileChannel channel, byte[] content) throws IOException {
        try (channel) {
            ByteBuffer remaining = ByteBuffer.wrap(content);
            while (remaining.hasRemaining()) channel.write(remaining);
            channel.force(true);
        }
    }

    /** Atomically and durably replaces a file with an fsynced file of the same directory. */
    public static void replace(Path temporary, Path file) throws IOException {
        Files.move(
                temporary,
                file,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
        fsyncParent(file);
    }
}
