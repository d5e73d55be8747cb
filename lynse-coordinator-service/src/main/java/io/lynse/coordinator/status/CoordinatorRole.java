package io.lynse.coordinator.status;

import java.util.Locale;

/** A coordinator's role among the coordinators of its cluster. */
public enum CoordinatorRole {
    /** No other coordinator is known to be running. */
    SINGLE,
    /** Holds the lease. */
    LEADER,
    /** Does not hold the lease. */
    STANDBY;

    /** Returns the lower-case name that appears in JSON, metrics and logs. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
