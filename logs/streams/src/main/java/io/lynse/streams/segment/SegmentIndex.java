package io.lynse.streams.segment;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.SegmentKey;
import io.lynse.query.source.SummarizedSegment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** The chunk index of a segment whose bytes are located again for each chunk. Thread-safe. */
public final class SegmentIndex {
    // Upper bounds of an encoded ChunkEntry, and of the index frame's other bytes and the footer.
    private static final long ENTRY_BYTES_MAX = 83;
    private static final long OVERHEAD_BYTES_MAX = 32;

    /** The bytes of at least one chunk, at their offsets in the segment. */
    public interface ChunkBytes {
        SegmentInput input();

        /** Returns the exception that fails the query. */
        RuntimeException onCorruption(CorruptSegmentException corruption);

        /** Is called once, when the reader of the chunk is closed. */
        void release();
    }

    /** Locates the bytes of the chunks of one segment. It may block. */
    public interface ChunkLocator {
        ChunkBytes locate(long offset, int bytes);

        /** Locates a chunk of which only a few frames will be read. */
        ChunkBytes locatePartly(long offset, int bytes);

        SummarizedSegment segment();
    }

    private final SegmentDescription description;
    private final List<ChunkEntry> entries;
    private final SegmentKey key;
    private final List<EscapeMarker.Cache> escapes;

    private SegmentIndex(SegmentDescription description, List<ChunkEntry> entries) {
        this.description = description;
        this.entries = entries;
        key = new SegmentKey(entries.size());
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

    /** Returns the chunks. Opening one calls the locator. */
    public List<EventChunk> chunks(ChunkLocator locator) {
        var chunks = new ArrayList<EventChunk>(entries.size());
        long offset = SegmentFormat.HEADER_BYTES;
        for (ChunkEntry entry : entries) {
            chunks.add(new LocatedChunk(locator, offset, entry, escapes.get(chunks.size())));
            offset += entry.bytes();
        }
        return chunks;
    }

    final class LocatedChunk implements EventChunk {
        private final ChunkLocator locator;
        private final long offset;
        private final ChunkEntry entry;
        private final EscapeMarker.Cache chunkEscapes;

        LocatedChunk(
                ChunkLocator locator,
                long offset,
                ChunkEntry entry,
                EscapeMarker.Cache chunkEscapes) {
            this.locator = locator;
            this.offset = offset;
            this.entry = entry;
            this.chunkEscapes = chunkEscapes;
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
            return open(locator.locate(offset, entry.bytes()));
        }

        @Override
        public ChunkReader openPartly() {
            return open(locator.locatePartly(offset, entry.bytes()));
        }

        @Override
        public SegmentKey segmentKey() {
            return key;
        }

        @Override
        public SummarizedSegment segment() {
            return locator.segment();
        }

        void forEachEvent(ChunkEvents.Visitor visitor) {
            ChunkBytes bytes = locator.locate(offset, entry.bytes());
            try {
                ChunkEvents.forEach(stored(bytes), visitor);
            } finally {
                bytes.release();
            }
        }

        private ChunkReader open(ChunkBytes bytes) {
            return stored(bytes).open(bytes::release);
        }

        private SegmentChunk stored(ChunkBytes bytes) {
            SegmentFile file =
                    SegmentFile.open(
                            bytes.input(),
                            description,
                            corruption -> {
                                throw bytes.onCorruption(corruption);
                            });
            return new SegmentChunk(file, offset, entry, DirectoryCache.NO_KEY, chunkEscapes);
        }
    }
}
