package io.lynse.shard.replica;

import io.lynse.storage.disk.DiskFull;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.BooleanSupplier;

/**
 * Retries a write while the disk is full, so that a temporary ENOSPC does not stop the replica.
 * While it waits, the member is unresponsive, as with a hung disk, and the group continues without
 * it. The pending decision stays valid, because no other node has learned of it yet.
 */
final class DiskFullRetry {

    private static final Logger log = LoggerFactory.getLogger(DiskFullRetry.class);

    private DiskFullRetry() {}

    /**
     * Runs a task, and retries it while it fails because the disk is full.
     *
     * @param task the task, which must be safe to repeat after a partial failure
     * @param backOff waits between attempts, and returns false to stop retrying
     * @throws RuntimeException the task's exception, if it has another cause or retrying has
     *     stopped
     */
    static void run(Runnable task, BooleanSupplier backOff) {
        for (boolean retrying = false; ; retrying = true) {
            try {
                task.run();
                if (retrying) {
                    log.atInfo().log("disk space is available again; membership state saved");
                }
                return;
            } catch (RuntimeException failed) {
                if (!DiskFull.isCauseOf(failed)) throw failed;
                if (!retrying) {
                    log.atError()
                            .setCause(failed)
                            .log("disk is full; replication is paused until space is freed");
                }
                if (!backOff.getAsBoolean()) throw failed;
            }
        }
    }
}
