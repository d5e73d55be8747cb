package io.lynse.engine.segment;

import java.lang.foreign.MemorySegment;

/**
 * A contiguous block of the vectors of a segment or memtable.
 *
 * @param memory the vectors in row order, little-endian, with the element type of their part
 * @param from the number of the block's first row in the part
 */
public record VectorBlock(MemorySegment memory, int from, int rows) {}
