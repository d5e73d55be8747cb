package io.lynse.shard.replica;

import io.lynse.storage.disk.DiskFull;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for room on a full disk, so that a moment without it does not end a member for good. A member that waits says nothing, as behind a
 * disk that is stuck: others go on without it. What it decided stays right, because nothing of it was said yet.
 */
final class UntilRoom {

    private static final Logger log = LoggerFactory.getLogger(UntilRoom.class);

    private UntilRoom() {}

    /**
     * @param work  may be done again after it failed halfway
     * @param pause a while between two attempts; false: nobody can wait any longer
     * @throws RuntimeException of the work, when it fails otherwise or may not wait
     */
    static void run(Runnable work, BooleanSupplier pause) {
        for (boolean waits = false;; waits = true) {
            try {
                work.run();
                if (waits) log.atInfo().log("the disk has room for the membership again");
                return;
            } catch (RuntimeException failed) {
                if (!DiskFull.is(failed)) throw failed;
                if (!waits) log.atError().setCause(failed).log("the disk is full: the member waits for room");
                if (!pause.getAsBoolean()) throw failed;
            }
        }
    }
}
