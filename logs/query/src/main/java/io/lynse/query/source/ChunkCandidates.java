package io.lynse.query.source;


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
        public boolean includesSegment(ChunkTree.Extent segment) { return includes; }

        @Override
        public boolean includesChunk(EventChunk chunk) { return includes; }
    }
}
