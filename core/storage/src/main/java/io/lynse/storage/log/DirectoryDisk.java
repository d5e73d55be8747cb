package io.lynse.storage.log;

import io.lynse.files.DurableFiles;
import io.lynse.storage.directory.AtomicFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** A {@link LogDisk} backed by a real directory. */
record DirectoryDisk(Path directory) implements LogDisk {

    /** Durably creates the directory if it does not exist. */
    static DirectoryDisk at(Path path) throws IOException {
        AtomicFile.makePrivateDirectory(path);
        return new DirectoryDisk(path.toAbsolutePath());
    }

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @Override
    public File create(String name) throws IOException {
        return new ChannelFile(
                FileChannel.open(
                        directory.resolve(name),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE));
    }

    @Override
    public File open(String name) throws IOException {
        return new ChannelFile(
                FileChannel.open(
                        directory.resolve(name),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                directory.resolve(from),
                directory.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(directory.resolve(name));
    }

    @Override
    public void syncDirectory() throws IOException {
        DurableFiles.fsync(directory);
    }

    @Override
    public String path(String name) {
        return directory.resolve(name).toString();
    }

    private record ChannelFile(FileChannel channel) implements File {

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void read(ByteBuffer into, long position) throws IOException {
            while (into.hasRemaining()) {
                int read = channel.read(into, position);
                if (read < 0) return;
                position += read;
            }
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            while (from.hasRemaining()) position += channel.write(from, position);
        }

        @Override
        public void sync() throws IOException {
            // Uses fdatasync, which syncs a changed length but not the timestamps.
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
