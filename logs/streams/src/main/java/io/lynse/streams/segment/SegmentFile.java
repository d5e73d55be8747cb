package io.lynse.streams.segment;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.SegmentKey;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.zip.CRC32;

/**
 * An immutable file with the events of one stream. {@link SegmentFormat} describes its bytes. Its
 * chunk index is read on demand, and can be evicted. The file must not be moved or deleted before
 * {@link #close}. Thread-safe.
 */
public final class SegmentFile implements AutoCloseable {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final SegmentInput input;
    private final SegmentKey key;
    private final EscapeMarker.Cache labelEscapes = new EscapeMarker.Cache();
    private final SegmentDescription description;
    private final Consumer<CorruptSegmentException> corruptionListener;
    private final CachedIndex<List<SegmentChunk>> chunks =
            new CachedIndex<>(evicted -> evicted.forEach(DirectoryCache::remove));

    /** Finding the range encodes the whole index, so only the first selector does that. */
    private volatile @Nullable ByteRange labelTableRange;

    private SegmentFile(
            SegmentInput input,
            SegmentDescription description,
            Consumer<CorruptSegmentException> corruptionListener) {
        this.input = input;
        this.description = description;
        this.corruptionListener = corruptionListener;
        key = new SegmentKey();
    }

    /**
     * Opens a segment lazily: this method does no I/O.
     *
     * @param corruptionListener is called on the reading thread whenever a query, a merge or {@link
     *     #verify} finds corruption
     */
    public static SegmentFile open(
            Path path,
            SegmentDescription description,
            Consumer<CorruptSegmentException> corruptionListener) {
        return open(new LocalSegmentInput(path), description, corruptionListener);
    }

    /** Opens a segment lazily, and takes ownership of the input. */
    public static SegmentFile open(
            SegmentInput input,
            SegmentDescription description,
            Consumer<CorruptSegmentException> corruptionListener) {
        return new SegmentFile(input, description, corruptionListener);
    }

    /**
     * Opens a segment whose description is unknown. This reads the whole file to compute its
     * CRC-32.
     *
     * @throws CorruptSegmentException if the header, the index or the footer is corrupt
     */
    public static SegmentFile open(Path path) throws IOException {
        try (var input = new LocalSegmentInput(path)) {
            List<ChunkEntry> entries = SegmentFormat.readIndex(input);
            return open(
                    path,
                    SegmentDescription.of(input.length(), crc32(input, _ -> {}), entries),
                    _ -> {});
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /** Returns the counts, ranges and checksums of the segment, without I/O. */
    public SegmentDescription description() {
        return description;
    }

    /**
     * Returns the chunks in the order in which they were written. Reads the index unless it is
     * cached.
     *
     * @throws LynseException Unavailable if the file is corrupt or unreadable
     */
    public List<EventChunk> chunks() {
        return Collections.unmodifiableList(readForQuery(this::index));
    }

    /**
     * Reads the whole file, and compares it with the description.
     *
     * @param onBytesRead receives the length of each read, and may block to limit the rate
     * @throws CorruptSegmentException if the file does not match
     */
    public void verify(LongConsumer onBytesRead) throws IOException {
        readForMaintenance(() -> {
            readEntries();
            if (crc32(input, onBytesRead) != description.crc32())
                throw new CorruptSegmentException(input.name(), "checksum mismatch");
        });
    }

    /** Returns the last {@link SegmentIndex#tailBytes} bytes, which include the chunk index. */
    public byte[] tail() throws IOException {
        var tail = new byte[SegmentIndex.tailBytes(description)];
        readForMaintenance(() -> input.read(description.bytes() - tail.length, tail, tail.length));
        return tail;
    }

    private static int crc32(SegmentInput input, LongConsumer onBytesRead) throws IOException {
        var crc = new CRC32();
        long length = input.length();
        var buffer = new byte[(int) Math.min(length, LocalSegmentInput.IO_BYTES_MAX)];
        for (long position = 0; position < length; position += buffer.length) {
            int count = (int) Math.min(buffer.length, length - position);
            input.read(position, buffer, count);
            crc.update(buffer, 0, count);
            onBytesRead.accept(count);
        }
        return (int) crc.getValue();
    }

    List<SegmentChunk> index() {
        List<SegmentChunk> loaded = chunks.get();
        if (loaded != null) return loaded;
        try {
            loaded = readIndex();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return chunks.putIfAbsent(loaded, CachedIndex.CHUNK_BYTES * loaded.size());
    }

    private List<ChunkEntry> readEntries() throws IOException {
        List<ChunkEntry> entries = SegmentFormat.readIndex(input);
        if (!SegmentDescription.of(input.length(), description.crc32(), entries)
                .equals(description))
            throw new CorruptSegmentException(input.name(), "it does not match the manifest");
        return entries;
    }

    private List<SegmentChunk> readIndex() throws IOException {
        List<ChunkEntry> entries = readEntries();
        var index = new ArrayList<SegmentChunk>();
        long offset = SegmentFormat.HEADER_BYTES;
        long cacheKey = DirectoryCache.newKeys(entries.size());
        for (ChunkEntry entry : entries) {
            index.add(new SegmentChunk(this, offset, entry, cacheKey++, new EscapeMarker.Cache()));
            offset += entry.bytes();
        }
        return List.copyOf(index);
    }

    SegmentKey key() {
        return key;
    }

    @Nullable StoredLabelRows labelTable() {
        ByteRange range = labelTableRange;
        if (range == null) {
            range =
                    SegmentFormat.labelTable(
                            index().stream().map(SegmentChunk::entry).toList(),
                            description.bytes());
            labelTableRange = range;
        }
        return range.bytes() == 0 ? null : LabelTable.read(input, range, labelEscapes);
    }

    FrameReader newFrameReader() {
        return new FrameReader(input);
    }

    /** Runs a read, reports corruption to the listener, and converts failures to Unavailable. */
    <T> T readForQuery(Supplier<T> read) {
        try {
            return read.get();
        } catch (CorruptSegmentException corrupt) {
            corruptionListener.accept(corrupt);
            throw unavailable(String.valueOf(corrupt.getMessage()), corrupt);
        } catch (UncheckedIOException failure) {
            throw unavailable(
                    "failed to read segment file "
                            + input.name()
                            + ": "
                            + IoErrors.describe(failure),
                    failure);
        }
    }

    private static LynseException unavailable(String reason, Exception cause) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER), cause);
    }

    interface MaintenanceRead {
        void run() throws IOException;
    }

    /** Runs a read, and reports corruption to the listener before it rethrows it. */
    void readForMaintenance(MaintenanceRead read) throws IOException {
        try {
            read.run();
        } catch (CorruptSegmentException corrupt) {
            corruptionListener.accept(corrupt);
            throw corrupt;
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /** Releases the file. Later reads fail with Unavailable. */
    @Override
    public void close() {
        input.close();
        chunks.evict();
    }
}
