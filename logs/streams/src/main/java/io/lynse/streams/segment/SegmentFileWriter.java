package io.lynse.streams.segment;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventRun;
import io.lynse.events.model.LogEvent;
import io.lynse.streams.segment.codec.ByteSink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/**
 * Writes one segment file, and holds at most one chunk in memory. Events should arrive in the order
 * of their sequence numbers, because a lower number starts another chunk. After an exception, only
 * {@link #close} may be called. Not thread-safe.
 */
public final class SegmentFileWriter implements AutoCloseable {
    private final Path path;
    private final FileChannel channel;
    private final FrameWriter frames;
    private final CRC32 crc = new CRC32();
    private final List<ChunkEntry> entries = new ArrayList<>();
    private final ByteSink encoded = new ByteSink();
    private final LogEvent event = new LogEvent();
    private final EventRun run = new EventRun();
    private ChunkEncoder pending = new ChunkEncoder();
    private long length;
    private boolean finished;

    private SegmentFileWriter(Path path, Compression compression) throws IOException {
        this.path = path;
        frames = new FrameWriter(compression);
        channel =
                FileChannel.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING);
    }

    /** Creates the file, or truncates it if it exists. */
    public static SegmentFileWriter create(Path path, Compression compression) throws IOException {
        var writer = new SegmentFileWriter(path, compression);
        try {
            writer.write(SegmentFormat.header());
        } catch (IOException | RuntimeException failure) {
            try (writer) {
                throw failure;
            }
        }
        return writer;
    }

    /** Adds the events of a batch, which have consecutive sequence numbers. */
    public void add(long firstSequence, EventBatch batch) throws IOException {
        for (int index = 0; index < batch.count(); ) {
            batch.reader(index).next(event);
            addEvent(firstSequence + index, event);
            index = pending.addRepeats(batch, index + 1, run);
        }
    }

    /**
     * Adds all events of a segment. A chunk that is at least half full is copied without decoding,
     * and keeps its compression. Consecutive smaller chunks are combined.
     *
     * @throws CorruptSegmentException if the source is corrupt
     */
    public void addAll(SegmentFile source) throws IOException {
        addAll(source, List.of());
    }

    /**
     * Like {@link #addAll(SegmentFile)}, without the deleted events. Their chunks are encoded
     * again.
     */
    public void addAll(SegmentFile source, List<DeletedEvents> deleted) throws IOException {
        source.readForMaintenance(
                () -> {
                    for (SegmentChunk chunk : source.index()) {
                        long count =
                                DeletedEvents.count(
                                        deleted, chunk.firstSequence(), chunk.lastSequence());
                        if (count == 0 && !ChunkEncoder.isSmall(chunk.entry())) {
                            copy(chunk);
                        } else if (count < chunk.size()) {
                            new ChunkDecoder(chunk)
                                    .forEachEvent(
                                            (sequence, next) -> {
                                                if (!DeletedEvents.contains(deleted, sequence))
                                                    addEvent(sequence, next);
                                            });
                        }
                    }
                });
    }

    private void addEvent(long sequence, LogEvent next) throws IOException {
        if (!pending.accepts(sequence)) writePendingChunk();
        pending.add(sequence, next);
    }

    private void copy(SegmentChunk chunk) throws IOException {
        writePendingChunk();
        ChunkEntry entry = chunk.entry();
        write(
                chunk.file()
                        .newFrameReader()
                        .readChecksummed(chunk.offset(), entry.bytes(), entry.crc32c()),
                entry.bytes());
        entries.add(entry);
    }

    private void writePendingChunk() throws IOException {
        if (pending.isEmpty()) return;
        entries.add(pending.encode(frames, encoded));
        write(encoded);
        pending = pending.next();
    }

    private void write(ByteSink bytes) throws IOException {
        write(bytes.array(), bytes.size());
    }

    private void write(byte[] bytes, int count) throws IOException {
        for (int done = 0; done < count; )
            done +=
                    channel.write(
                            ByteBuffer.wrap(
                                    bytes,
                                    done,
                                    Math.min(count - done, LocalSegmentInput.IO_BYTES_MAX)));
        crc.update(bytes, 0, count);
        length += count;
    }

    /** Completes and closes the file, without an fsync. */
    public SegmentDescription finish() throws IOException {
        writePendingChunk();
        write(SegmentFormat.indexAndFooter(entries));
        channel.close();
        finished = true;
        return SegmentDescription.of(length, (int) crc.getValue(), entries);
    }

    /** Closes the file, and deletes it unless {@link #finish} succeeded. */
    @Override
    public void close() throws IOException {
        if (finished) return;
        try {
            channel.close();
        } finally {
            Files.deleteIfExists(path);
        }
    }
}
