package io.lynse.shard.replica;

import io.lynse.files.Shortage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.BooleanSupplier;

/**
 * Retries a write during a {@link Shortage}, so that a temporary ENOSPC or EMFILE does not stop the
 * replica. While it waits, the member is unresponsive, as with a hung disk, and the group continues
 * without it. The pending decision stays valid, because no other node has learned of it yet.
 */
final class ShortageRetry {

    private static final Logger log = LoggerFactory.getLogger(ShortageRetry.class);

    private ShortageRetry() {}

    /**
     * Runs a task, and retries it while it fails because of a shortage.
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
                    log.atInfo().log("membership state saved; replication resumes");
                }
                return;
            } catch (RuntimeException failed) {
                if (!Shortage.anyIsCauseOf(failed)) throw failed;
                if (!retrying) {
                    log.atError()
                            .setCause(failed)
                            .log("replication is paused until {}", Shortage.endCondition(failed));
                }
                if (!backOff.getAsBoolean()) throw failed;
            }
        }
    }
}
