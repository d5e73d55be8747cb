package io.lynse.testkit.disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

/** A channel for a file or directory that reports each change to the watcher before making it. */
final class InterceptingChannel extends FileChannel {

    private final InterceptingProvider provider;
    private final FileChannel real;
    private volatile Path path; // Updated when the file is renamed.
    private final boolean directory;

    InterceptingChannel(
            InterceptingProvider provider, FileChannel real, Path path, boolean directory) {
        this.provider = provider;
        this.real = real;
        this.path = path;
        this.directory = directory;
    }

    void onRename(Path from, Path to) {
        if (path.equals(from)) path = to;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        int bytes = from.remaining();
        provider.perform(
                new Change.Write(path, real.position(), from.asReadOnlyBuffer()),
                () -> {
                    while (from.hasRemaining()) real.write(from);
                });
        return bytes;
    }

    @Override
    public int write(ByteBuffer from, long position) throws IOException {
        int bytes = from.remaining();
        provider.perform(
                new Change.Write(path, position, from.asReadOnlyBuffer()),
                () -> {
                    long at = position;
                    while (from.hasRemaining()) at += real.write(from, at);
                });
        return bytes;
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        long written = 0;
        for (int i = offset; i < offset + length; i++) written += write(from[i]);
        return written;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        // No real fsync is needed. The page cache survives a process crash, and the watcher decides
        // what survives a power failure.
        provider.perform(
                directory ? new Change.SyncDirectory(path) : new Change.Sync(path), () -> {});
    }

    @Override
    public FileChannel truncate(long bytes) throws IOException {
        provider.perform(new Change.Truncate(path, bytes), () -> real.truncate(bytes));
        return this;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return real.read(into);
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        return real.read(into, offset, length);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        return real.read(into, position);
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        real.position(position);
        return this;
    }

    @Override
    public long size() throws IOException {
        return real.size();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
            throws IOException {
        return real.transferTo(position, count, target);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw new UnsupportedOperationException("the engine writes only from buffers");
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
        requireReadOnly(mode);
        return real.map(mode, position, size);
    }

    @Override
    public MemorySegment map(MapMode mode, long offset, long size, Arena arena) throws IOException {
        requireReadOnly(mode);
        return real.map(mode, offset, size, arena);
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
        return real.lock(position, size, shared);
    }

    @Override
    public @Nullable FileLock tryLock(long position, long size, boolean shared) throws IOException {
        return real.tryLock(position, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        provider.onClose(this);
        real.close();
    }

    private static void requireReadOnly(MapMode mode) {
        if (mode != MapMode.READ_ONLY) {
            throw new UnsupportedOperationException("a writable mapping would bypass the watcher");
        }
    }
}
