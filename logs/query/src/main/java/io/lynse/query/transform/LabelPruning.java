package io.lynse.query.transform;

import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.Pending;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.SegmentKey;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Skips the chunks that a selector excludes. One instance serves one scan, and reads each segment's
 * {@linkplain EventChunk#labelTable label table} when the scan reaches the segment. Thread-safe.
 */
public final class LabelPruning {
    private final List<ChunkFilter> matchers;

    /** The first sequence numbers of the excluded chunks, in ascending order. */
    private final Map<SegmentKey, long[]> excluded = new ConcurrentHashMap<>();

    LabelPruning(List<ChunkFilter> matchers) {
        this.matchers = matchers;
    }

    /** Returns true only if the selector matches no event of the chunk. */
    public boolean rulesOut(String stream, EventChunk chunk) {
        SegmentKey segment = chunk.segmentKey();
        if (segment == null || matchers.isEmpty()) return false;
        long[] chunks = excluded.get(segment);
        if (chunks == null) {
            // The read can wait for the object store, so it must not hold a lock of the map.
            EventChunk table = chunk.labelTable();
            chunks = table == null ? new long[0] : excludedChunks(stream, table);
            excluded.put(segment, chunks);
        }
        return Arrays.binarySearch(chunks, chunk.firstSequence()) >= 0;
}

/** Returns whether the selector has matchers that a label table can decide. */
public boolean isSelective() { return !matchers.isEmpty(); }

/** Starts to find the chunks of a block that can match. Does not block. */
public Pending<ChunkCandidates> candidates(String stream, BlockIndex block) {
    return () -> ChunkCandidates.ALL;
}

/** Returns the chunks of one segment that the selector can match. */
public List<EventChunk> retain(String stream, List<EventChunk> chunks) {
    if (matchers.isEmpty()) return chunks;
    EventChunk table = chunks.stream().filter(chunk -> chunk.segmentKey() != null).findFirst().map(EventChunk::labelTable).orElse(null);
    if (table == null) return chunks;
    long[] skipped = excludedChunks(stream, table);
    return chunks.stream().filter(chunk -> Arrays.binarySearch(skipped, chunk.firstSequence()) < 0).toList();
}

    private long[] excludedChunks(String stream, EventChunk table) {
        try (ChunkReader reader = table.open()) {
            int size = table.size();
            var matches = new BitSet(size);
            matches.set(0, size);
            for (ChunkFilter matcher : matchers) matcher.retain(stream, reader, matches);
            if (matches.cardinality() == size) return new long[0];
            long[] chunkOfRow = reader.timesNanos();
            LongStream.Builder chunks = LongStream.builder();
            for (int from = 0, to; from < size; from = to) {
                int repeats =
                        Arrays.mismatch(chunkOfRow, from, size - 1, chunkOfRow, from + 1, size);
                to = repeats < 0 ? size : from + repeats + 1;
                int match = matches.nextSetBit(from);
                if (match < 0 || match >= to) chunks.add(chunkOfRow[from]);
            }
            return chunks.build().sorted().toArray();
        }
    }
}
