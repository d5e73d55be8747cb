package io.lynse.engine.collection;

import org.apache.lucene.store.BufferedIndexInput;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Opens its file for each read, so it holds neither a memory mapping nor a file descriptor. It is
 * slow, but a process can have any number of them. Unlike a mapping, it cannot read a deleted file.
 * An open index writer keeps the files of its readers and merges.
 */
final class UnmappedInput extends BufferedIndexInput {
    private final Path path;
    private final long length;
    private final Runnable ensureDirectoryOpen;

    UnmappedInput(Path path, long length, Runnable ensureDirectoryOpen) {
        super(path.toString());
        this.path = path;
        this.length = length;
        this.ensureDirectoryOpen = ensureDirectoryOpen;
    }

    @Override
    protected void readInternal(ByteBuffer target) throws IOException {
        // Unlike a channel, this class also works on an interrupted thread.
        try (var file = new RandomAccessFile(path.toString(), "r")) {
            // After the directory is closed, another segment can get the same name.
            ensureDirectoryOpen.run();
            file.seek(getFilePointer());
            file.readFully(
                    target.array(), target.arrayOffset() + target.position(), target.remaining());
            target.position(target.limit());
        }
    }

    @Override
    protected void seekInternal(long position) {}

    @Override
    public long length() {
        return length;
    }

    @Override
    public void close() {}
}
