package io.lynse.engine.inverted.postings;

import io.lynse.compute.ComputePool;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.SearchProfile;

import org.jspecify.annotations.Nullable;

/** Enforces the deadline of one search without reading the clock at every step. Not thread-safe. */
public final class WorkTimer {
    private static final int STEPS_PER_CHECK = 1 << 16;

    private final Deadline deadline;
    // Starts at zero, so that the first step detects an expired deadline.
    private long stepsUntilCheck;

    public WorkTimer(Deadline deadline) {
        this.deadline = deadline;
    }

    /**
     * Counts steps of a few nanoseconds each.
     *
     * @throws LynseException DeadlineExceeded if the deadline has passed
     */
    public void spend(int steps) {
        stepsUntilCheck -= steps;
        if (stepsUntilCheck < 0) checkDeadline();
    }

    /** Returns the profile of the search, or null if none was requested. */
    public @Nullable SearchProfile profile() {
        return deadline.control().profile();
    }

    /** Reads the clock at once. Call this before a long step. */
    public void checkDeadline() {
        if (deadline.passed()) {
            throw new LynseException(
                    new LynseError.DeadlineExceeded(
                            "the search timed out: use fewer query terms or increase the timeout"));
        }
        stepsUntilCheck = STEPS_PER_CHECK;
        ComputePool.checkpoint();
    }
}
