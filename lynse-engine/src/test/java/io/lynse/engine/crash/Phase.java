package io.lynse.engine.crash;

import io.lynse.testkit.disk.Change;
import java.nio.file.Path;

/** The engine's current activity, inferred from its disk operations. */
enum Phase {
    /** Any disk operation between process start and the end of the first comparison, which may flush. */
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
    FOLD,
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
    record Situation(boolean recovering, boolean largeUnderWay, boolean compacting, boolean collectionExists) {}

    /** @param relative the changed path, relative to the data directory */
    static Phase of(Change change, Path relative, Situation situation) {
        if (situation.recovering) return RECOVERY;
        String top = relative.getName(0).toString();
        String file = relative.getFileName().toString();
        if (top.equals("log")) return log(change, file, situation);
        if (!top.equals("collections")) return CATALOG;
        if (Thread.currentThread().getName().contains("Merge")) return MERGE;
        if (change instanceof Change.Rename || change instanceof Change.ForceDirectory) return FINISH;
        if (file.startsWith("pending_segments") || change instanceof Change.Force) return PREPARE;
        if (!situation.collectionExists && (change instanceof Change.Delete || change instanceof Change.DeleteDirectory)) return DROP;
        return situation.compacting ? COMPACTION : FOLD;
    }

    private static Phase log(Change change, String file, Situation situation) {
        if (change instanceof Change.Force) return SYNC;
        if (change instanceof Change.Delete || change instanceof Change.Rename(Path _, Path to) && to.endsWith("spare")) return TRIM;
        if (change instanceof Change.Write && file.endsWith(".wal")) return situation.largeUnderWay ? LARGE_ENTRY : APPEND;
        return APPEND;
    }
}
