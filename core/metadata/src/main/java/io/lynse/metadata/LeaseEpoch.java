package io.lynse.metadata;

/**
 * The term of the coordinator lease. It increases whenever the lease changes hands, and commands
 * with a lower one are rejected.
 */
public record LeaseEpoch(long value) implements Comparable<LeaseEpoch> {

    /** No coordinator has ever held the lease. */
    public static final LeaseEpoch NONE = new LeaseEpoch(0);

    public LeaseEpoch {
        if (value < 0) {
            throw new IllegalArgumentException("a lease epoch must not be negative: " + value);
        }
    }

    public LeaseEpoch next() {
        return new LeaseEpoch(value + 1);
    }

    @Override
    public int compareTo(LeaseEpoch other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
