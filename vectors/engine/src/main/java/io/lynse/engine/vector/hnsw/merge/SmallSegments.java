package io.lynse.engine.vector.hnsw.merge;

import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Limits the files of small segments. Each isolated write becomes a segment, which would have about
 * fifteen files and eight mappings. A compound segment has three files and one mapping, but its
 * bytes are copied once more.
 */
public final class SmallSegments {

    static final int COUNT_MAX = 3;

    private static final long BYTES_MAX = 1 << 20;

    private SmallSegments() {}

    public static boolean isSmall(long bytes) {
        return bytes < BYTES_MAX;
    }

    /**
     * Selects the small segments to merge, if there are too many. A segment joins the smaller ones
     * only once they have its size together, so a write of one row seldom copies the whole
     * collection.
     *
     * @param sizes the bytes of each segment that is not being merged
     * @return the segments in the order of the map, or none
     */
    static <S> List<S> selectMerge(SequencedMap<S, Long> sizes) {
        long[] small =
                sizes.values().stream()
                        .filter(SmallSegments::isSmall)
                        .mapToLong(Long::longValue)
                        .sorted()
                        .toArray();
        if (small.length <= COUNT_MAX) return List.of();
        long largest = largestSource(small);
        return sizes.entrySet().stream()
                .filter(each -> each.getValue() <= largest)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static long largestSource(long[] ascending) {
        long largest = ascending[1];
        long smaller = ascending[0] + ascending[1];
        for (int i = 2; i < ascending.length; i++) {
            if (ascending[i] <= smaller) largest = ascending[i];
            smaller += ascending[i];
        }
        return largest;
    }
}
