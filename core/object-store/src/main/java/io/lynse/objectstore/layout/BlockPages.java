package io.lynse.objectstore.layout;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * Divides the remote blocks of a shard group into pages, each of which is stored as one immutable
 * file. The boundaries are content-defined: whether a page ends after a block depends only on that
 * block, unless the page is full. Adding, rewriting or removing a block therefore usually changes
 * one page, and every process finds the same pages. Readers do not depend on the boundaries.
 */
public final class BlockPages {
    private static final int SEGMENTS_MEAN = 1024;
    private static final int SEGMENTS_FULL = 3 * SEGMENTS_MEAN;

    private BlockPages() {}

    /** Returns the pages, in the order of the first sequence numbers. No page is empty. */
    public static <B> List<List<B>> divide(
            List<B> blocks, ToLongFunction<B> firstSequence, ToIntFunction<B> segments) {
        List<B> sorted = blocks.stream().sorted(Comparator.comparingLong(firstSequence)).toList();
        var pages = new ArrayList<List<B>>();
        int start = 0;
        int pageSegments = 0;
        for (int end = 1; end <= sorted.size(); end++) {
            B block = sorted.get(end - 1);
            int count = segments.applyAsInt(block);
            int hash =
                    new SplittableRandom(firstSequence.applyAsLong(block)).nextInt(SEGMENTS_MEAN);
            pageSegments += count;
            if (hash < count || pageSegments >= SEGMENTS_FULL || end == sorted.size()) {
                pages.add(List.copyOf(sorted.subList(start, end)));
                start = end;
                pageSegments = 0;
            }
        }
        return pages;
    }
}
