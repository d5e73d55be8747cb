package io.lynse.engine.filter;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Deadline;

/** Enforces a deadline during filter evaluation. It counts steps of a few nanoseconds each and reads the clock periodically. Checking once per row is not enough, because a row can contain a string of any length, and a thread that runs past its deadline delays other requests. Not thread-safe. */
final class Effort {

    private static final int STEPS_PER_LOOK = 1 << 16;

    private final Deadline deadline;
    private int left; // Starts at zero, so that the first step detects an expired deadline.

    Effort(Deadline deadline) {
        this.deadline = deadline;
    }

    /**
     * Counts steps and checks the deadline when enough have accumulated.
     *
     * @throws LynseException DeadlineExceeded if the deadline has passed
     */
    void spend(int steps) {
        left -= steps;
        if (left < 0) look();
    }

    private void look() {
        if (deadline.passed()) {
            throw new LynseException(new LynseError.DeadlineExceeded("filter evaluation timed out: simplify the filter or increase the timeout"));
        }
        left = STEPS_PER_LOOK;
    }

    /** Wraps a string so that each character read counts as the given number of steps. */
    CharSequence watched(String text, int steps) {
        return new Watched(text, steps);
    }

    private final class Watched implements CharSequence {

        private final String text;
        private final int steps;

        Watched(String text, int steps) {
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
