package io.lynse.streams.segment;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.LabelRows;
import io.lynse.query.source.RemoteChunks;
import io.lynse.query.source.SegmentKey;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The chunk index of a remote segment. Thread-safe. */
public final class SegmentIndex {
    // Upper bounds of an encoded ChunkEntry, and of the index frame's other bytes and the footer.
    private static final long ENTRY_BYTES_MAX = 83;
    private static final long OVERHEAD_BYTES_MAX = 32;

    /** Supplies the bytes of one segment to one request. */
    public interface ChunkSource extends RemoteChunks {
        /** Returns an input for one thread that reads the frames of one chunk. */
        SegmentInput open(int chunk);

        /** Returns an input for one thread that reads the label table or a directory. */
        SegmentInput openIndex();

        /** Reports that a reader has added to the chunk's {@link SegmentIndex#escapes}. */
        void onEscapesFound(int chunk);

        SegmentKey key();

        /** Returns the exception that fails the query. */
        RuntimeException onCorruption(CorruptSegmentException corruption);
    }

    private final SegmentDescription description;
    private final List<ChunkEntry> entries;
    private final long[] offsets;
    private final long firstCacheKey;
    private final ByteRange labels;
    private final EscapeMarker.Cache labelEscapes = new EscapeMarker.Cache();

    private final List<EscapeMarker.Cache> escapes;

    private SegmentIndex(SegmentDescription description, List<ChunkEntry> entries) {
        this.description = description;
        this.entries = entries;
        offsets = new long[entries.size()];
        long offset = SegmentFormat.HEADER_BYTES;
        for (int chunk = 0; chunk < offsets.length; chunk++) {
            offsets[chunk] = offset;
            offset += entries.get(chunk).bytes();
        }
        labels = SegmentFormat.labelTable(entries, description.bytes());
        firstCacheKey = DirectoryCache.newKeys(entries.size());

        escapes = entries.stream().map(_ -> new EscapeMarker.Cache()).toList();
    }

    /** Returns how many bytes at the end of a segment suffice for {@link #read}. */
    public static int tailBytes(SegmentDescription description) {
        return Math.toIntExact(
                Math.min(
                        description.bytes(),
                        OVERHEAD_BYTES_MAX + ENTRY_BYTES_MAX * description.chunks()));
    }

    /**
     * Reads the index from the end of a segment. The header is not read, so the caller must know
     * the format version from another source.
     *
     * @throws CorruptSegmentException if the index is corrupt or does not match the description
     */
    public static SegmentIndex read(SegmentInput tail, SegmentDescription description) {
        try {
            List<ChunkEntry> entries = SegmentFormat.readEntries(tail);
            if (!SegmentDescription.of(tail.length(), description.crc32(), entries)
                    .equals(description))
                throw new CorruptSegmentException(tail.name(), "it does not match the manifest");
            return new SegmentIndex(description, entries);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public int chunkCount() {
        return offsets.length;
    }

    /** Returns the range of the label table, which is empty if there is none. */
    public ByteRange labels() {
        return labels;
    }

    public ByteRange range(int chunk) {
        return new ByteRange(offsets[chunk], entries.get(chunk).bytes());
    }

    /** Returns the range of a chunk's directory. */
    public ByteRange directory(int chunk) {
        int bytes = entries.get(chunk).directoryBytes();
        return new ByteRange(range(chunk).end() - bytes, bytes);
    }

    /** Reads the chunk's directory from the input, unless the directory is cached. */
    public ChunkLayout layout(int chunk, SegmentInput input) {
        return ChunkLayout.of(
                DirectoryCache.get(stored(chunk, input, _ -> {}), new FrameReader(input)));
    }

    public EscapeMarker.Cache escapes(int chunk) {
        return escapes.get(chunk);
    }

    /** Returns a chunk that reads from the input. */
    public EventChunk chunk(int chunk, SegmentInput input) {
        return stored(chunk, input, _ -> {});
    }

    /** Returns the position of a remote chunk in its segment. */
    public static int numberOf(EventChunk chunk) {
        return ((LocatedChunk) (chunk instanceof MaskedChunk masked ? masked.stored() : chunk))
                .chunk;
    }

    /** Frees the cached directories of the chunks, which were read from the input. */
    public void evictDirectories(SegmentInput input) {
        for (int chunk = 0; chunk < offsets.length; chunk++)
            DirectoryCache.remove(stored(chunk, input, _ -> {}));
    }

    private SegmentChunk stored(
            int chunk, SegmentInput input, Consumer<CorruptSegmentException> onCorruption) {
        return new SegmentChunk(
                SegmentFile.open(input, description, onCorruption),
                offsets[chunk],
                entries.get(chunk),
                firstCacheKey + chunk,
                escapes.get(chunk));
    }

    /** Returns the chunks, which read from the source. */
    public List<EventChunk> chunks(ChunkSource source) {
        var chunks = new ArrayList<EventChunk>(entries.size());
        for (int chunk = 0; chunk < offsets.length; chunk++)
            chunks.add(new LocatedChunk(source, chunk));
        return chunks;
    }

    final class LocatedChunk implements EventChunk {
        private final ChunkSource source;
        private final int chunk;
        private final ChunkEntry entry;

        LocatedChunk(ChunkSource source, int chunk) {
            this.source = source;
            this.chunk = chunk;
            entry = entries.get(chunk);
        }

        @Override
        public int size() {
            return entry.events();
        }

        @Override
        public long minTimeNanos() {
            return entry.minTimeNanos();
        }

        @Override
        public long maxTimeNanos() {
            return entry.maxTimeNanos();
        }

        @Override
        public long firstSequence() {
            return entry.firstSequence();
        }

        @Override
        public long lastSequence() {
            return entry.lastSequence();
        }

        @Override
        public ChunkReader open() {
            SegmentChunk stored = stored();
            int known = stored.escapes().toBits();
            return stored.open(() -> {
                if (stored.escapes().toBits() != known) source.onEscapesFound(chunk);
            });
        }

        @Override
        public SegmentKey segmentKey() {
            return source.key();
        }

        @Override
        public RemoteChunks remote() {
            return source;
        }

        @Override
        public @Nullable LabelRows labelTable() {
            return labels.bytes() == 0
                    ? null
                    : LabelTable.read(source.openIndex(), labels, labelEscapes);
        }

        void forEachEvent(ChunkEvents.Visitor visitor) {
            ChunkEvents.forEach(stored(), visitor);
        }

        private SegmentChunk stored() {
            return SegmentIndex.this.stored(
                    chunk,
                    source.open(chunk),
                    corruption -> {
                        throw source.onCorruption(corruption);
                    });
        }
    }
}
