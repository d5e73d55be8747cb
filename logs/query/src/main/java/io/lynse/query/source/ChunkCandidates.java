package io.lynse.query.source;

import java.util.Arrays;

/** The chunks of one block that can have matches. */
public interface ChunkCandidates {
    ChunkCandidates ALL = new Constant(true);
    ChunkCandidates NONE = new Constant(false);

    /** Returns false if no chunk of the segment is a candidate. */
    boolean includesSegment(ChunkTree.Extent segment);

    boolean includesChunk(EventChunk chunk);

    /** Includes all chunks, or none. */
    record Constant(boolean includes) implements ChunkCandidates {
        @Override
        public boolean includesSegment(ChunkTree.Extent segment) {
            return includes;
        }

        @Override
        public boolean includesChunk(EventChunk chunk) {
            return includes;
        }
    }

    /**
     * The chunks that the label sets of a summary neither exclude nor answer.
     *
     * @param isExact whether each has a selected label set, so label tables would exclude no more
     */
    @SuppressWarnings("ArrayRecordComponent") // compared only with the constants
    record ByLabels(long[] sortedFirstSequences, boolean isExact) implements ChunkCandidates {
        @Override
        public boolean includesSegment(ChunkTree.Extent segment) {
            int at = Arrays.binarySearch(sortedFirstSequences, segment.firstSequence());
            return at >= 0
                    || (~at < sortedFirstSequences.length
                            && sortedFirstSequences[~at] <= segment.lastSequence());
        }

        @Override
        public boolean includesChunk(EventChunk chunk) {
            return Arrays.binarySearch(sortedFirstSequences, chunk.firstSequence()) >= 0;
        }
    }
}
