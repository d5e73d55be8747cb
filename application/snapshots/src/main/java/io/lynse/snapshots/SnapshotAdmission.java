package io.lynse.snapshots;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;

/** Limits concurrent operations, and admits one restore per target. This class is thread-safe. */
final class SnapshotAdmission {
    /** Each operation holds a page or a blob on the heap. */
    private static final int OPERATIONS_MAX = 4;

    private final Semaphore slots = new Semaphore(OPERATIONS_MAX);

    /** Each target is {@code database/} or {@code database/collection/}. */
    private final Set<String> targets = new HashSet<>();

    boolean isIdle() {
        return slots.availablePermits() == OPERATIONS_MAX;
    }

    void run(Runnable operation) {
        if (!slots.tryAcquire()) {
            throw new LynseException(
                    new LynseError.Overloaded(
                            OPERATIONS_MAX
                                    + " snapshots, restores, exports or imports are already"
                                    + " running; retry later",
                            Duration.ofSeconds(5)));
        }
        try {
            operation.run();
        } finally {
            slots.release();
        }
    }

    /**
     * Runs a restore, unless another one has an overlapping target.
     *
     * @param name {@code database} or {@code database/collection}
     */
    void runExclusively(String name, Runnable restore) {
        String target = name + "/";
        synchronized (targets) {
            if (targets.stream()
                    .anyMatch(other -> other.startsWith(target) || target.startsWith(other))) {
                throw new LynseException(
                        new LynseError.Conflict(
                                "another restore or import is writing to "
                                        + name
                                        + "; wait until it ends"));
            }
            targets.add(target);
        }
        try {
            run(restore);
        } finally {
            synchronized (targets) {
                targets.remove(target);
            }
        }
    }
}
