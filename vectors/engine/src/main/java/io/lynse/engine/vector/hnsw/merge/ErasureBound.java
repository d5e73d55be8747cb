package io.lynse.engine.vector.hnsw.merge;

import org.apache.lucene.index.SegmentCommitInfo;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the segments that were begun before an erasure. Lucene numbers a merged segment before it
 * reads the deletions of the sources, so no later segment can have an erased row.
 *
 * @param nextSegment Lucene's segment counter, after the erased rows were deleted
 */
public record ErasureBound(long nextSegment) {
    public static final ErasureBound NONE = new ErasureBound(0);

    private static final Pattern SEGMENT = Pattern.compile("_([0-9a-z]{1,12})");

    /**
     * Returns the number of a segment or of a file's segment, or the largest long for another name.
     */
    public static long segmentNumber(String name) {
        Matcher segment = SEGMENT.matcher(name);
        return segment.lookingAt()
                ? Long.parseLong(segment.group(1), Character.MAX_RADIX)
                : Long.MAX_VALUE;
    }

    public boolean requiresRewrite(SegmentCommitInfo segment, int deletedRows) {
        return deletedRows > 0 && segmentNumber(segment.info.name) < nextSegment;
    }
}
