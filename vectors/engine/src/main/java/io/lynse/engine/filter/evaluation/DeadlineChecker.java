package io.lynse.engine.filter.evaluation;

import io.lynse.compute.ComputePool;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;

import java.util.function.LongSupplier;

/**
 * Enforces a deadline and the time slice during filter evaluation. It counts steps of a few
 * nanoseconds each and reads the clock periodically. Checking once per row is not enough, because a
 * row can contain a string of any length, and a thread that runs past its deadline delays other
 * requests. Not thread-safe.
 */
public final class DeadlineChecker {

    private static final int STEPS_PER_CHECK = 1 << 16;

    private final Deadline deadline;
    private final LongSupplier heldBytes;
    private Runnable progressListener = () -> {};
    // Starts at zero, so that the first step detects an expired deadline.
    private long stepsUntilCheck;
    private long stepsAtCheck;

    public DeadlineChecker(Deadline deadline) {
        this(deadline, () -> 0);
    }

    /**
     * @param heldBytes returns the heap of the values that are being evaluated
     */
    public DeadlineChecker(Deadline deadline, LongSupplier heldBytes) {
        this.deadline = deadline;
        this.heldBytes = heldBytes;
    }

    /**
     * Counts steps and checks the deadline when enough have accumulated.
     *
     * @throws LynseException DeadlineExceeded if the deadline has passed
     */
    public void spend(long steps) {
        stepsUntilCheck -= steps;
        if (stepsUntilCheck < 0) checkDeadline();
    }

    /** Sets an action that runs after each check, and may throw. */
    public void onProgress(Runnable listener) {
        progressListener = listener;
    }

    /** Returns the sum of all steps so far. */
    public long spentSteps() {
        return stepsAtCheck - stepsUntilCheck;
    }

    private void checkDeadline() {
        if (deadline.passed()) {
            throw new LynseException(
                    new LynseError.DeadlineExceeded(
                            "filter evaluation timed out: simplify the filter or increase the"
                                    + " timeout"));
        }
        stepsAtCheck += STEPS_PER_CHECK - stepsUntilCheck;
        stepsUntilCheck = STEPS_PER_CHECK;
        ComputePool.checkpoint(heldBytes);
        progressListener.run();
    }

    /** Wraps a string so that each character read counts as the given number of steps. */
    CharSequence metered(String text, int steps) {
        return new MeteredText(text, steps);
    }

    private final class MeteredText implements CharSequence {

        private final String text;
        private final int steps;

        MeteredText(String text, int steps) {
            this.text = text;
            this.steps = steps;
        }

        @Override
        public char charAt(int index) {
            spend(steps);
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
