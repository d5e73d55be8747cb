package io.lynse.engine;

import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;

/**
 * The memory limits of the derived indexes of a process. Nothing is allocated in advance.
 *
 * @param graphBytes the off-heap limit for the codes and neighbor lists of all loaded graphs
 * @param graphBuildBytes the off-heap limit for the codes of one graph build. A larger collection
 *     gets several graphs.
 * @param codeIndexBytes the heap limit for code indexes
 * @param segmentIndexBytes the heap limit for the indexes of small segments and for named fields
 */
public record IndexMemory(
        long graphBytes, long graphBuildBytes, long codeIndexBytes, long segmentIndexBytes) {

    public IndexMemory {
        if (graphBytes < 0 || graphBuildBytes < 0 || codeIndexBytes < 0 || segmentIndexBytes < 0) {
            throw new IllegalArgumentException("the memory limits of indexes must not be negative");
        }
    }

    /** Returns the defaults of this process. */
    public static IndexMemory defaults() {
        return defaults(MemoryPlan.ofThisProcess());
    }

    public static IndexMemory defaults(MemoryPlan plan) {
        return new IndexMemory(
                plan.bytesMax(MemoryUse.OFF_HEAP_LOADED_GRAPHS),
                plan.bytesMax(MemoryUse.OFF_HEAP_GRAPH_BUILDS),
                plan.bytesMax(MemoryUse.CODE_INDEXES),
                plan.bytesMax(MemoryUse.FIELD_INDEXES));
    }
}
