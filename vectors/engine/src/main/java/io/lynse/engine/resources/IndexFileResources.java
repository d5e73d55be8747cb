package io.lynse.engine.resources;

import io.lynse.storage.resource.TaskGroup;

import java.util.function.LongPredicate;

/**
 * What the index files of one engine's collections share.
 *
 * @param loads verifies and maps existing files, which must not wait for a long build
 * @param builds builds the missing files of published segments
 * @param hasSpaceFor tests whether the disk can take an index file or a graph file of a size
 * @param hasSpareSpaceFor the same for an undeclared index, which must leave more room for writes
 * @param onCorruption discards the cached results that a corrupt file may have produced
 */
public record IndexFileResources(
        TaskGroup loads,
        TaskGroup builds,
        LongPredicate hasSpaceFor,
        LongPredicate hasSpareSpaceFor,
        Runnable onCorruption)
        implements AutoCloseable {

    /** Runs all work in one group, without a limit on the disk. */
    public static IndexFileResources of(TaskGroup tasks) {
        return new IndexFileResources(tasks, tasks, _ -> true, _ -> true, () -> {});
    }

    @Override
    public void close() {
        loads.close();
        builds.close();
    }
}
