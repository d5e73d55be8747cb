package io.lynse.engine.derived.codes;

import io.lynse.engine.derived.cache.BuildMemory;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.VectorPart;

import java.io.IOException;

/** Identifies the vectors that an index covers: the main vectors, or those of a named field. */
public interface IndexedVectors {

    IndexedVectors MAIN = (segment, _) -> segment;

    /** Returns the vectors in a segment, numbered as a search numbers them. */
    VectorPart open(SegmentView segment, BuildMemory memory) throws IOException;
}
