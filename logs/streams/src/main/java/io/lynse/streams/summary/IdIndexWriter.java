package io.lynse.streams.summary;

import io.lynse.memory.MemoryAccount;
import io.lynse.query.source.EventChunk;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.segment.ChunkTexts;
import io.lynse.streams.segment.SegmentFile;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Writes the {@link IdPage}s of a block with an external merge sort. The heap holds the keys of one
 * chunk or one page. The scratch file holds the sorted keys of each chunk, followed by the pages
 * without their padding.
 *
 * <p>A key takes about three bytes. The limits of a chunk keep hex dumps and Base64 text out of the
 * index. The two kinds of keys have separate limits, so that Base64 text does not displace trace
 * ids.
 */
final class IdIndexWriter implements SectionWriter {
    private static final int KEYS_PER_EVENT_MAX = 32;
    private static final int CHUNK_BYTES_PER_HEX_KEY_MIN = 4;
    private static final int CHUNK_BYTES_PER_OTHER_KEY_MIN = 12;
    private static final int KEY_LIMIT_MIN = 256;
    private static final int PAGE_ENTRIES_MEAN = 2048;

    /** A fuller page omits all chunks, because every page is padded to the longest one. */
    private static final int PAGE_ENTRIES_MAX = 8 * PAGE_ENTRIES_MEAN;

    /** Raises that limit in a large block, in which a few common keys would reach it. */
    private static final int PAGE_ENTRIES_PER_CHUNK_MAX = 16;

    /** The sorted keys of a chunk, by their indexes in the scratch file. */
    private record SortedRun(int chunk, long from, long to) {}

    /** Estimates the heap that a chunk keeps for the merge, and for the copy of its index entry. */
    private static final long HEAP_BYTES_PER_CHUNK = 1024;

    private final Path scratch;
    private final MemoryAccount heap;
    private final List<SortedRun> runs = new ArrayList<>();
    private final BitSet omittedHex = new BitSet();
    private final BitSet omittedOther = new BitSet();
    private int chunks;
    private long keys;
    private long chargedBytes;

    IdIndexWriter(Path scratch, MemoryAccount heap) {
        this.scratch = scratch;
        this.heap = heap;
    }

    @Override
    public void add(SegmentFile segment) throws IOException {
        try (OutputStream out = appendToScratch()) {
            for (EventChunk chunk : segment.chunks()) {
                var texts = new ChunkTexts(chunk);
                BoundedKeys hex = newKeys(chunk, texts.storedBytes() / CHUNK_BYTES_PER_HEX_KEY_MIN);
                BoundedKeys other =
                        newKeys(chunk, texts.storedBytes() / CHUNK_BYTES_PER_OTHER_KEY_MIN);
                chargeAtLeast(texts.heapBytes() + hex.heapBytesMax() + other.heapBytesMax());
                texts.forEach(
                        IdKeys.WINDOW,
                        new IdKeys((key, isHex) -> (isHex ? hex : other).add(key))::add);
                spill(hex, omittedHex, out);
                spill(other, omittedOther, out);
                chunks++;
            }
        }
    }

    /** Never waits for memory, because an upload frees disk space. Caches are evicted instead. */
    private void chargeAtLeast(long workingBytes) {
        long added = Math.max(0, workingBytes + HEAP_BYTES_PER_CHUNK * chunks - chargedBytes);
        chargedBytes += added;
        heap.add(added);
    }

    @Override
    public void close() {
        heap.release(chargedBytes);
        chargedBytes = 0;
    }

    private static BoundedKeys newKeys(EventChunk chunk, int limitBySize) {
        return new BoundedKeys(
                Math.max(KEY_LIMIT_MIN, Math.min(limitBySize, KEYS_PER_EVENT_MAX * chunk.size())));
    }

    private void spill(BoundedKeys collected, BitSet omitted, OutputStream out) throws IOException {
        int[] sorted = collected.sorted();
        if (sorted == null) {
            omitted.set(chunks);
        } else if (sorted.length > 0) {
            out.write(MemorySegment.ofArray(sorted).toArray(ValueLayout.JAVA_BYTE));
            runs.add(new SortedRun(chunks, keys, keys + sorted.length));
            keys += sorted.length;
        }
    }

    @Override
    public void finish(SummaryOutput out) throws IOException {
        int pages = Math.toIntExact(keys / PAGE_ENTRIES_MEAN + 1);
        var offsets = new long[pages + 1];
        offsets[0] = keys * Integer.BYTES;
        int longest = 0;
        try (Arena arena = Arena.ofConfined();
                OutputStream unpadded = appendToScratch()) {
            var merge = new RunMerge(mapScratch(arena), pages);
            for (int page = 0; page < pages; page++) {
                ByteSink content = merge.encode(page);
                unpadded.write(content.array(), 0, content.size());
                offsets[page + 1] = offsets[page] + content.size();
                longest = Math.max(longest, content.size());
            }
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment file = mapScratch(arena);
            out.writePages(
                    SummarySection.IDS,
                    pages,
                    longest,
                    page ->
                            file.asSlice(offsets[page], offsets[page + 1] - offsets[page])
                                    .toArray(ValueLayout.JAVA_BYTE));
        }
    }

    /** Merges the sorted runs into pages, which must be requested in ascending order. */
    private final class RunMerge {
        private final MemorySegment file;
        private final int pages;
        private final long[] positions = runs.stream().mapToLong(SortedRun::from).toArray();
        private final long[] entries =
                new long[Math.max(PAGE_ENTRIES_MAX, PAGE_ENTRIES_PER_CHUNK_MAX * chunks)];

        RunMerge(MemorySegment file, int pages) {
            this.file = file;
            this.pages = pages;
        }

        ByteSink encode(int page) {
            int count = 0;
            for (int i = 0; i < positions.length; i++) {
                SortedRun run = runs.get(i);
                for (; positions[i] < run.to; positions[i]++) {
                    int key = file.getAtIndex(ValueLayout.JAVA_INT, positions[i]);
                    if (IdPage.pageOf(key, pages) > page) break;
                    if (count < entries.length)
                        entries[count++] = IdPage.entry(key, run.chunk, chunks);
                }
            }
            if (count < entries.length)
                return IdPage.encode(chunks, omittedHex, omittedOther, entries, count);
            var all = new BitSet();
            all.set(0, chunks);
            return IdPage.encode(chunks, all, all, entries, 0);
        }
    }

    private OutputStream appendToScratch() throws IOException {
        return Files.newOutputStream(scratch, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private MemorySegment mapScratch(Arena arena) throws IOException {
        try (FileChannel channel = FileChannel.open(scratch)) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
        }
    }
}
