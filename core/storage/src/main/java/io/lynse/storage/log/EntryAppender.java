package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.log.FrameHeader.EntryHeader;

import java.nio.ByteBuffer;

/**
 * Appends one entry in parts. It must be closed. Closing it before the last byte discards the
 * entry. Not thread-safe.
 */
public final class EntryAppender implements AutoCloseable {

    private final AppendLock appendLock;
    private final EntryHeader entry;
    private final int frameBytesMax;
    private long bytes;
    private int frames;
    private boolean ended;

    EntryAppender(AppendLock appendLock, EntryHeader entry, int frameBytesMax) {
        this.appendLock = appendLock;
        this.entry = entry;
        this.frameBytesMax = frameBytesMax;
    }

    /** Returns the LSN that the entry will have when it is complete. */
    public Lsn lsn() {
        return new Lsn(entry.lsn());
    }

    /** Returns the number of payload bytes added so far. */
    public long bytes() {
        return bytes;
    }

    /**
     * Appends the next part without changing the buffer's position. Blocks while too many bytes are
     * waiting to be written. The last byte completes the entry and lets other threads append.
     *
     * @return the entry's LSN
     * @throws IllegalArgumentException if the payload exceeds its declared size
     * @throws LogFailedException if the log has failed
     */
    public Lsn add(ByteBuffer part) {
        if (ended) throw new IllegalStateException("the entry is already complete or aborted");
        if (bytes + part.remaining() > entry.payloadBytes()) {
            throw new IllegalArgumentException(
                    "payload exceeds its declared size of " + entry.payloadBytes() + " bytes");
        }
        ByteBuffer remaining = part.duplicate();
        do {
            ByteBuffer frame =
                    remaining.slice(
                            remaining.position(), Math.min(frameBytesMax, remaining.remaining()));
            remaining.position(remaining.position() + frame.remaining());
            bytes += frame.remaining();
            boolean last = bytes == entry.payloadBytes();
            if (last || frame.hasRemaining()) appendLock.put(entry, frames++, last, frame);
            ended = last;
        } while (remaining.hasRemaining());
        return lsn();
    }

    /** Aborts the entry unless it is complete. */
    @Override
    public void close() {
        if (ended) return;
        ended = true;
        appendLock.abort(entry, frames);
    }
}
