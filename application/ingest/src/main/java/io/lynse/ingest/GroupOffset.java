package io.lynse.ingest;

import io.lynse.events.model.Rotation;

/**
 * Decides by how many shard groups an event moves from the group of its host. Equal times of one
 * host get the same offset, because events with equal times keep their order only within a group.
 */
public sealed interface GroupOffset {
    GroupOffset ROTATABLE = new Rotatable();
    GroupOffset NONE = new None();

    /**
     * Returns the offset of an event, which may be negative or exceed the number of groups.
     *
     * @param ownTime false if the time is the arrival time, which differs in a sender's retry
     */
    long of(long timeNanos, boolean ownTime);

    /** Moves no single event, but allows a {@link Rotation} of the whole request. */
    record Rotatable() implements GroupOffset {
        @Override
        public long of(long timeNanos, boolean ownTime) {
            return 0;
        }
    }

    /** Keeps every event in the group of its host. */
    record None() implements GroupOffset {
        @Override
        public long of(long timeNanos, boolean ownTime) {
            return 0;
        }
    }

    /**
     * Moves a host to the next group in each slice of time, so the group of an event does not
     * depend on its batch.
     *
     * @param fromNanos earlier events stay in the group of their host
     */
    record TimeSlices(long fromNanos) implements GroupOffset {
        /**
         * A slice has 2^32 ns, or 4.3 s. The usual batch covers a second, so it is rarely split. A
         * round number of seconds would send a periodic job to the same groups every time. The
         * value must not change, because it decides which group recognizes a repeated entry.
         */
        private static final int SLICE_BITS = 32;

        @Override
        public long of(long timeNanos, boolean ownTime) {
            return timeNanos < fromNanos ? 0 : timeNanos >> SLICE_BITS;
        }
    }

    /**
     * Like {@link TimeSlices}, but a push is almost never split, and the recent lines of a host are
     * in one or two groups. Over a day, a busy host still fills all groups.
     *
     * @param fromNanos the start of the first slice, which stays in the group of the host
     */
    record LongSlices(long fromNanos) implements GroupOffset {
        /** A slice has 2^42 ns, or 73 minutes. As in {@link TimeSlices}, this must not change. */
        private static final int SLICE_BITS = 42;

        @Override
        public long of(long timeNanos, boolean ownTime) {
            return timeNanos < fromNanos ? 0 : (timeNanos - fromNanos) >> SLICE_BITS;
        }
    }

    /**
     * Places a request that continues the log of an earlier request.
     *
     * @param lastNanos the time with which the earlier request ended
     * @param last the offset of the events with that time
     * @param others the offset of all other events
     */
    record Continued(long lastNanos, int last, int others) implements GroupOffset {
        @Override
        public long of(long timeNanos, boolean ownTime) {
            return ownTime && timeNanos == lastNanos ? last : others;
        }

        /**
         * Returns the offsets of the request that follows this one.
         *
         * @param endNanos the time with which this request ends
         * @param skewed the result of {@link Rotation#spreads} for this request
         */
        public Continued next(long endNanos, boolean skewed, int groupCount) {
            return new Continued(
                    endNanos,
                    endNanos == lastNanos ? last : others,
                    skewed ? (others + 1) % groupCount : others);
        }
    }
}
