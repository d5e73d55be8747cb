package io.lynse.streams.flush;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * A range of adjacent segments of one block that should be merged. Only small segments are merged,
 * {@link #FACTOR} at a time, and only if none of them has more than half of their bytes. Each merge
 * therefore at least doubles the segment that an event is in. In a block that receives no more
 * segments, any adjacent small segments are merged.
 *
 * @param to exclusive
 */
record MergeChoice(int from, int to) {
    static final int FACTOR = 8;

    /** A run of small segments of this length is merged even if their sizes are very different. */
    static final int RUN_MAX = 4 * FACTOR;

    /**
     * Chooses the next merge of a block.
     *
     * @param sizes the size of each segment, in order
     * @param smallBytes segments of this size or more are never merged
     * @param isFinal whether the block is sealed and flushed
     * @return null if no merge is due
     */
    static @Nullable MergeChoice choose(long[] sizes, long smallBytes, boolean isFinal) {
        for (int end = sizes.length; end > 0; end--) {
            int start = end;
            while (start > 0 && sizes[start - 1] < smallBytes) start--;
            for (int to = end; to - FACTOR >= start; to--) {
                var window = Arrays.stream(sizes, to - FACTOR, to).summaryStatistics();
                if (2 * window.getMax() <= window.getSum()) return new MergeChoice(to - FACTOR, to);
            }
            if (end - start >= (isFinal ? 2 : RUN_MAX))
                return new MergeChoice(Math.max(start, end - FACTOR), end);
            end = start;
        }
        return null;
    }
}
