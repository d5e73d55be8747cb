package io.lynse.query.transform;

import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.LabelRows;
import io.lynse.query.source.Pending;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Skips the chunks that a selector excludes. It runs the selector on the {@link LabelRows} of a
 * block or a segment. Thread-safe.
 */
public final class LabelPruning {
    private final List<ChunkFilter> matchers;

    LabelPruning(List<ChunkFilter> matchers) {
        this.matchers = matchers;
    }

    /** Returns whether the selector has matchers that a label table can decide. */
    public boolean isSelective() {
        return !matchers.isEmpty();
    }

    /** Starts to find the chunks of a block that can match. Does not block. */
    public Pending<ChunkCandidates> candidates(String stream, BlockIndex block) {
        return block.findByLabels(sets -> {
            try (ChunkReader reader = sets.open()) {
                return matches(stream, reader);
            }
        });
    }

    /** Returns the chunks of one segment that the selector can match. */
    public List<EventChunk> retain(String stream, List<EventChunk> chunks) {
        if (matchers.isEmpty()) return chunks;
        LabelRows table = labelTableOf(chunks);
        if (table == null) return chunks;
        long[] skipped = excludedChunks(stream, table.sets());
        var kept = new ArrayList<EventChunk>();
        for (EventChunk chunk : chunks)
            if (Arrays.binarySearch(skipped, chunk.firstSequence()) < 0) kept.add(chunk);
        return kept;
    }

    private static @Nullable LabelRows labelTableOf(List<EventChunk> chunks) {
        for (EventChunk chunk : chunks) if (chunk.segmentKey() != null) return chunk.labelTable();
        return null;
    }

    private long[] excludedChunks(String stream, EventChunk table) {
        try (ChunkReader reader = table.open()) {
            int size = table.size();
            BitSet matches = matches(stream, reader);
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
            long[] excluded = chunks.build().toArray();
            Arrays.sort(excluded);
            return excluded;
        }
    }

    private BitSet matches(String stream, ChunkReader sets) {
        var rows = new BitSet();
        rows.set(0, sets.key().size());
        for (ChunkFilter matcher : matchers) matcher.retain(stream, sets, rows);
        return rows;
    }
}
