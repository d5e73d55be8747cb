package io.lynse.streams.segment;

import io.lynse.compute.DeferrableWork;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.EventRun;
import io.lynse.events.model.LogEvent;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.segment.LabelSets.LabelSet;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.zip.CRC32;

/**
 * Writes one segment file. Without clustering, it holds at most one chunk in memory, and events
 * should arrive in the order of their sequence numbers, because a lower number starts another
 * chunk. After an exception, only {@link #close} may be called. Not thread-safe.
 */
public final class SegmentFileWriter implements AutoCloseable {
    /** The chunks of a segment with less than this part of a window are worth clustering again. */
    private static final int RECLUSTERED_DIVISOR = 8;

    private static final MemoryAccount DECODED =
            MemoryPool.ofThisProcess().shared(MemoryUse.LOG_MEMTABLES);

    private final Path path;
    private final long windowBytes;
    private final LabelTable labels = new LabelTable();
    private final Map<LabelSet, RowCounts> pendingLabels = new HashMap<>();
    private final FileChannel channel;
    private final FrameWriter frames;
    private final CRC32 crc = new CRC32();
    private final List<ChunkEntry> entries = new ArrayList<>();
    private final ByteSink encoded = new ByteSink();
    private final LogEvent event = new LogEvent();
    private final EventRun run = new EventRun();
    private ChunkEncoder pending = new ChunkEncoder();
    private EventClusters window = new EventClusters();
    private long decodedBytes;
    private long encodedEvents;
    private long length;
    private boolean countsLabels;
    private boolean finished;

    private SegmentFileWriter(Path path, Compression compression, long windowBytes)
            throws IOException {
        this.windowBytes = windowBytes;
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
        return create(path, compression, 0);
    }

    /**
     * Creates a file whose events are {@linkplain EventClusters clustered}.
     *
     * @param windowBytes the heap for decoded events that wait to be clustered. With 0, the file
     *     has version 1, and is not clustered.
     */
    public static SegmentFileWriter create(Path path, Compression compression, long windowBytes)
            throws IOException {
        var writer = new SegmentFileWriter(path, compression, windowBytes);
        try {
            writer.write(SegmentFormat.header(writer.clusters()));
        } catch (IOException | RuntimeException failure) {
            try (writer) {
                throw failure;
            }
        }
        return writer;
    }

    /** Adds counts to the label table. Must be called before the first event is added. */
    public void enableLabelCounts() {
        countsLabels = true;
    }

    /** Adds the events of a batch, which have consecutive sequence numbers. */
    public void add(long firstSequence, EventBatch batch) throws IOException {
        if (clusters()) add(batch, index -> firstSequence + index);
        else addRun(new EventClusters.Run(batch, 0, batch.count(), firstSequence, LabelSet.NONE));
    }

    /** Returns the progress: how many events of the added batches are encoded. */
    public long encodedEvents() {
        return encodedEvents;
    }

    private boolean clusters() {
        return windowBytes > 0;
    }

    private void add(EventBatch batch, IntToLongFunction sequences) throws IOException {
        DeferrableWork.checkpoint();
        window.add(batch, sequences);
        if (window.isFull() || decodedBytes >= windowBytes) writeWindow();
    }

    /** Encodes and writes the added events, which {@link #finish} would otherwise do. */
    public void writeWindow() throws IOException {
        for (List<EventClusters.Run> chunk : window.chunks()) {
            for (EventClusters.Run each : chunk) addRun(each);
            writePendingChunk();
        }
        writePendingChunk();
        window = new EventClusters();
        releaseDecoded();
    }

    private void releaseDecoded() {
        DECODED.release(decodedBytes);
        decodedBytes = 0;
    }

    private void addRun(EventClusters.Run events) throws IOException {
        for (int index = events.from(); index < events.to(); ) {
            DeferrableWork.checkpoint();
            events.batch().reader(index).next(event);
            addEvent(events.firstSequence() + index - events.from(), event);
            int end = pending.addRepeats(events.batch(), index + 1, events.to(), run);
            RowCounts counts = pendingLabels.computeIfAbsent(events.labels(), _ -> new RowCounts());
            if (countsLabels && events.labels().isPushed()) {
                for (int at = index; at < end; at++)
                    counts.add(
                            events.batch()
                                    .readRaw(at, event)
                                    .setTime(events.batch().timeNanos(at)));
            }
            encodedEvents += end - index;
            index = end;
        }
    }

    /**
     * Adds all events of a segment. A chunk that is well clustered or half full is copied without
     * decoding, and keeps its compression. Consecutive smaller chunks are combined.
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
        source.readForMaintenance(() -> addChunks(source, deleted));
    }

    private void addChunks(SegmentFile source, List<DeletedEvents> deleted) throws IOException {
        Map<Long, Map<LabelSet, RowCounts>> listed = LabelTable.rowsByChunk(source.labelTable());
        boolean isLarge =
                source.description().rawBytes() >= windowBytes / RECLUSTERED_DIVISOR
                        || source.description().events()
                                >= EventClusters.EVENTS_MAX / RECLUSTERED_DIVISOR;
        for (SegmentChunk chunk : source.index()) {
            long count =
                    DeletedEvents.count(deleted, chunk, () -> new ChunkDecoder(chunk).sequences());
            Map<LabelSet, RowCounts> sets = listed.getOrDefault(chunk.firstSequence(), Map.of());
            if (count == 0 && (sets.isEmpty() ? !ChunkEncoder.isSmall(chunk.entry()) : isLarge)) {
                copy(chunk);
                labels.add(chunk.entry(), sets);
            } else if (count < chunk.size()) {
                addDecoded(chunk, deleted);
            }
        }
    }

    private void addDecoded(SegmentChunk chunk, List<DeletedEvents> deleted) throws IOException {
        var kept = new EventBatchWriter();
        var sequences = new long[chunk.size()];
        new ChunkDecoder(chunk)
                .forEachEvent((sequence, next) -> {
                    if (DeletedEvents.contains(deleted, sequence)) return;
                    if (clusters()) {
                        sequences[kept.count()] = sequence;
                        kept.add(next);
                    } else {
                        addEvent(sequence, next);
                    }
                });
        if (!clusters()) return;
        EventBatch batch = EventBatch.parse(kept.toBytes());
        decodedBytes += batch.encodedBytes();
        DECODED.add(batch.encodedBytes());
        add(batch, index -> sequences[index]);
    }

    private void addEvent(long sequence, LogEvent next) throws IOException {
        if (!pending.accepts(sequence)) writePendingChunk();
        pending.add(sequence, next);
    }

    private void copy(SegmentChunk chunk) throws IOException {
        writeWindow();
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
        entries.add(pending.encode(frames, encoded, clusters()));
        if (RowCounts.mayHaveMetadata(pending.fieldNames()))
            pendingLabels.values().forEach(RowCounts::markHiddenMetadata);
        labels.add(entries.getLast(), pendingLabels);
        pendingLabels.clear();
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
        writeWindow();
        // The columns of a single small chunk are as fast to test as a table.
        if (entries.size() > 1 || !entries.stream().allMatch(ChunkEncoder::isSmall))
            write(labels.encode());
        write(SegmentFormat.indexAndFooter(entries));
        channel.close();
        finished = true;
        return SegmentDescription.of(length, (int) crc.getValue(), entries);
    }

    /** Closes the file, and deletes it unless {@link #finish} succeeded. */
    @Override
    public void close() throws IOException {
        if (finished) return;
        releaseDecoded();
        try {
            channel.close();
        } finally {
            Files.deleteIfExists(path);
        }
    }
}
