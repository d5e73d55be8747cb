package io.lynse.streams.segment;

import io.lynse.files.FileDescriptors;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Reads a local file through a channel that is opened on demand.
 *
 * <p>The channel can close during a read for two reasons: another reading thread is interrupted, or
 * the process has too many open segment files. In both cases the read opens the file again. The
 * file must therefore keep its path until this input is closed.
 */
public final class LocalSegmentInput implements SegmentInput {
    static final int OPEN_CHANNELS_MAX = Math.min(512, FileDescriptors.limit() / 8);

    /** The JDK caches a direct buffer per thread that is as large as the thread's largest I/O. */
    static final int IO_BYTES_MAX = 256 * 1024;

    private static final Logger log = LoggerFactory.getLogger(LocalSegmentInput.class);

    /** Oldest first. The set is static because file descriptors are limited per process. */
    private static final SequencedSet<FileChannel> OPEN_CHANNELS = new LinkedHashSet<>();

    private interface ChannelCall {
        long apply(FileChannel channel) throws IOException;
    }

    private final Path path;
    private @Nullable FileChannel channel;
    private boolean closed;

    public LocalSegmentInput(Path path) {
        this.path = path;
    }

    @Override
    public String name() {
        return path.toString();
    }

    @Override
    public long length() throws IOException {
        return call(FileChannel::size);
    }

    @Override
    public void read(long position, byte[] into, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int start = done;
            int count = Math.min(length - done, IO_BYTES_MAX);
            long read =
                    call(file -> file.read(ByteBuffer.wrap(into, start, count), position + start));
            if (read < 0)
                throw new CorruptSegmentException(
                        name(), "it ends before byte " + (position + length));
            done += (int) read;
        }
    }

    private long call(ChannelCall call) throws IOException {
        while (true) {
            FileChannel current = openChannel();
            try {
                return call.apply(current);
            } catch (ClosedChannelException closedDuringCall) {
                release(current);
                if (Thread.currentThread().isInterrupted()) throw closedDuringCall;
            }
        }
    }

    private synchronized FileChannel openChannel() throws IOException {
        if (closed) throw new IOException("the segment is closed");
        if (channel != null && channel.isOpen()) return channel;
        FileChannel opened;
        try {
            opened = FileChannel.open(path, StandardOpenOption.READ);
        } catch (NoSuchFileException missing) {
            throw new CorruptSegmentException(name(), "the file is missing");
        }
        channel = opened;
        FileChannel evicted = null;
        synchronized (OPEN_CHANNELS) {
            OPEN_CHANNELS.add(opened);
            if (OPEN_CHANNELS.size() > OPEN_CHANNELS_MAX) evicted = OPEN_CHANNELS.removeFirst();
        }
        if (evicted != null) release(evicted);
        return opened;
    }

    private static void release(FileChannel channel) {
        synchronized (OPEN_CHANNELS) {
            OPEN_CHANNELS.remove(channel);
        }
        try {
            channel.close();
        } catch (IOException failure) {
            log.atWarn().setCause(failure).log("failed to close a segment file");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (channel != null) release(channel);
    }
}
