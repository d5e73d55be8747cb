package io.lynse.streams.segment;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.RequiredText;
import io.lynse.query.source.RequiredValue;
import io.lynse.query.source.SegmentKey;
import io.lynse.query.source.SummarizedSegment;
import io.lynse.streams.segment.codec.ByteSink;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The chunk index of a segment whose bytes are located again for each chunk. Thread-safe. */
public final class SegmentIndex {
    // Upper bounds of an encoded ChunkEntry, and of the index frame's other bytes and the footer.
    private static final long ENTRY_BYTES_MAX = 83;
    private static final long OVERHEAD_BYTES_MAX = 32;

    /** A shorter text is probably a common word, which the filters do not rule out. */
    private static final int ID_BYTES_MIN = 16;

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
        ChunkBytes locate(int chunk);

        /** Locates a chunk of which only a few frames will be read. */
        ChunkBytes locatePartly(int chunk);

        /**
         * Locates a chunk to probe its filters. Returns null if opening it costs no more.
         *
         * @param isSelective tests whether the probe is likely to rule out most such chunks
         */
        @Nullable ChunkBytes locateFilter(int chunk, Predicate<ChunkLayout> isSelective);

        /** Locates the segment's label table. */
        ChunkBytes locateLabels();

        void onSkipped(int chunk);

        SummarizedSegment segment();
    }

    private final SegmentDescription description;
    private final List<ChunkEntry> entries;
    private final long[] offsets;
    private final long firstCacheKey;
    private final ByteRange labels;
    private final EscapeMarker.Cache labelEscapes = new EscapeMarker.Cache();
    private final SegmentKey key;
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

    /** Returns {@link #tailBytes} bytes that end as the segment does, for {@link #read}. */
    public byte[] encodeTail() {
        ByteSink encoded = SegmentFormat.indexAndFooter(entries);
        var tail = new byte[tailBytes(description)];
        System.arraycopy(encoded.array(), 0, tail, tail.length - encoded.size(), encoded.size());
        return tail;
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

    /** Returns the markers that a chunk has. This can read all its columns. */
    public Set<EscapeMarker> findEscapes(int chunk, SegmentInput input) {
        var found = EnumSet.noneOf(EscapeMarker.class);
        try (ChunkReader reader = stored(chunk, input, _ -> {}).open()) {
            for (EscapeMarker marker : EscapeMarker.values())
                if (reader.has(marker)) found.add(marker);
        }
        return found;
    }

    /** Records a result of {@link #findEscapes}, so that no query searches for the markers. */
    public void setEscapes(int chunk, Set<EscapeMarker> found) {
        for (EscapeMarker marker : EscapeMarker.values())
            escapes.get(chunk).has(marker, found::contains);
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
                escapes.get(chunk),
                IdFilterCache.Slot.disabled());
    }

    /** Returns the chunks. Opening one calls the locator. */
    public List<EventChunk> chunks(ChunkLocator locator) {
        var chunks = new ArrayList<EventChunk>(entries.size());
        for (int chunk = 0; chunk < offsets.length; chunk++)
            chunks.add(new LocatedChunk(locator, chunk));
        return chunks;
    }

    final class LocatedChunk implements EventChunk {
        private final ChunkLocator locator;
        private final int chunk;
        private final ChunkEntry entry;

        LocatedChunk(ChunkLocator locator, int chunk) {
            this.locator = locator;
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
            return open(locator.locate(chunk));
        }

        @Override
        public ChunkReader openPartly() {
            return open(locator.locatePartly(chunk));
        }

        @Override
        public boolean lacks(RequiredValue value) {
            return probe(layout -> !layout.isUnfiltered(value.field()), each -> each.lacks(value));
        }

        @Override
        public boolean lacks(RequiredText text) {
            return probe(_ -> text.text().length >= ID_BYTES_MIN, each -> each.lacks(text));
        }

        private boolean probe(Predicate<ChunkLayout> isSelective, Predicate<EventChunk> lacks) {
            ChunkBytes bytes = locator.locateFilter(chunk, isSelective);
            if (bytes == null) return false;
            try {
                return lacks.test(stored(bytes));
            } finally {
                bytes.release();
            }
        }

        @Override
        public SegmentKey segmentKey() {
            return key;
        }

        @Override
        public SummarizedSegment segment() {
            return locator.segment();
        }

        @Override
        public @Nullable EventChunk labelTable() {
            if (labels.bytes() == 0) return null;
            ChunkBytes bytes = locator.locateLabels();
            try {
                return LabelTable.read(bytes.input(), labels, labelEscapes);
            } catch (CorruptSegmentException corruption) {
                throw bytes.onCorruption(corruption);
            } catch (UncheckedIOException unreadable) {
                return null; // The chunks are read instead, and report a lasting failure.
            } finally {
                bytes.release();
            }
        }

        

        void forEachEvent(ChunkEvents.Visitor visitor) {
            ChunkBytes bytes = locator.locate(chunk);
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
            return SegmentIndex.this.stored(
                    chunk,
                    bytes.input(),
                    corruption -> {
                        throw bytes.onCorruption(corruption);
                    });
        }
    }
}
