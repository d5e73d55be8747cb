package io.lynse.engine.resources;

import io.lynse.memory.MemoryUse;

import java.util.function.LongPredicate;

/**
 * The limits for the derived indexes of one engine's collections.
 *
 * @param hasSpaceFor tests whether the disk can take a derived file of a size
 * @param hasSpareSpaceFor the same for an index that no user has asked for, which must leave more
 *     room for writes
 * @param codeIndexes the heap of code indexes and of their builds
 */
public record IndexFileResources(
        LongPredicate hasSpaceFor, LongPredicate hasSpareSpaceFor, IndexBudget codeIndexes) {

    public static final IndexFileResources UNLIMITED =
            new IndexFileResources(
                    _ -> true, _ -> true, new IndexBudget(MemoryUse.CODE_INDEXES, Long.MAX_VALUE));
}
