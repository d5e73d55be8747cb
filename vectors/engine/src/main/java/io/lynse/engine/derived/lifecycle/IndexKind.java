package io.lynse.engine.derived.lifecycle;

import io.lynse.storage.resource.TaskGroup;
import io.lynse.storage.resource.TaskPool;

/**
 * The kinds of derived indexes, with their threads in this process. Each kind has its own build
 * thread, so a build of minutes delays neither another kind nor a load.
 */
@SuppressWarnings("ImmutableEnumChecker") // The pools are thread-safe.
public enum IndexKind {
    POSTINGS(TaskPool.fixed("lynse-index-load", 1), "lynse-field-index"),

    /** A load alternates between the disk and the CPU, so it does not occupy a whole core. */
    GRAPHS(
            TaskPool.fixed(
                    "lynse-graph-load",
                    Math.min(4, Runtime.getRuntime().availableProcessors() + 1)),
            "lynse-graph-rebuild"),

    CODES(TaskPool.fixed("lynse-code-load", 1), "lynse-code-index"),
    QUANTIZED_VECTORS(CODES.loads, "lynse-quantize");

    private final TaskPool loads;
    private final TaskPool builds;

    IndexKind(TaskPool loads, String buildThread) {
        this.loads = loads.withIdleTimeout();
        builds = TaskPool.lowPriority(buildThread).withIdleTimeout();
    }

    TaskGroup newLoadGroup() {
        return loads.newGroup();
    }

    public TaskGroup newBuildGroup() {
        return builds.newGroup();
    }

    /** A flush or a merge builds only what reuses its work or cannot be replaced by a fast scan. */
    boolean isBuiltBy(IndexWork.Trigger trigger) {
        return switch (trigger) {
            case FLUSH -> this == POSTINGS;
            case MERGE -> this == POSTINGS || this == GRAPHS;
            case BACKGROUND -> true;
        };
    }
}
