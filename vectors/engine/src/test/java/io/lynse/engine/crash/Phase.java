package io.lynse.engine.crash;

import io.lynse.testkit.disk.Change;

import java.nio.file.Path;

/** The engine's current activity, inferred from its disk operations. */
enum Phase {
    /**
     * Any disk operation between process start and the end of the first comparison, which may
     * flush.
     */
    RECOVERY,
    /** An entry is appended to the log. */
    APPEND,
    /** A multi-frame entry is appended to the log. */
    LARGE_ENTRY,
    /** The log is fsynced. */
    SYNC,
    /** An entry has just been applied, and the next one has not. */
    APPLY,
    /** A memtable is flushed to Lucene. */
    FLUSH,
    /** Lucene merges segments. */
    MERGE,
    /** Tombstoned rows are permanently removed. */
    COMPACTION,
    /** The files of a checkpoint are written and fsynced. */
    PREPARE,
    /** The catalog is written. */
    CATALOG,
    /** The Lucene commit is published. */
    FINISH,
    /** Old log segments are deleted. */
    TRIM,
    /** The directory of a dropped collection is deleted. */
    DROP;

    /** What the workload driver knows about the operations in progress. */
    record Context(
            boolean recovering,
            boolean largeEntryInFlight,
            boolean compacting,
            boolean collectionExists) {}

    /**
     * @param relative the changed path, relative to the data directory
     */
    static Phase of(Change change, Path relative, Context context) {
        if (context.recovering) return RECOVERY;
        String top = relative.getName(0).toString();
        String file = relative.getFileName().toString();
        if (top.equals("log")) return log(change, file, context);
        if (!top.equals("collections")) return CATALOG;
        if (Thread.currentThread().getName().contains("Merge")) return MERGE;
        if (change instanceof Change.Rename || change instanceof Change.SyncDirectory) {
            return FINISH;
        }
        if (file.startsWith("pending_segments") || change instanceof Change.Sync) return PREPARE;
        if (!context.collectionExists
                && (change instanceof Change.Delete || change instanceof Change.DeleteDirectory)) {
            return DROP;
        }
        return context.compacting ? COMPACTION : FLUSH;
    }

    private static Phase log(Change change, String file, Context context) {
        if (change instanceof Change.Sync) return SYNC;
        if (change instanceof Change.Delete
                || change instanceof Change.Rename(Path _, Path to) && to.endsWith("spare")) {
            return TRIM;
        }
        if (change instanceof Change.Write && file.endsWith(".wal")) {
            return context.largeEntryInFlight ? LARGE_ENTRY : APPEND;
        }
        return APPEND;
    }
}
