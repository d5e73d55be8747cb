package io.lynse.engine.codeindex;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.VectorPart;

import java.io.IOException;

/** Identifies the vectors that an index covers: the main vectors, or those of a named field. */
public interface IndexedVectors {

    IndexedVectors MAIN = (segment, _) -> segment;

    /** Returns the vectors in a segment, numbered as a search numbers them. */
    VectorPart open(SegmentView segment, BuildMemory memory) throws IOException;
}
