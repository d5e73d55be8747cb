package io.lynse.coordinator.placement;

import java.time.Duration;

/** The condition of a host, as one coordinator observes it. */
public enum HostLiveness {
    /** The host has not responded as a part of this cluster yet. */
    JOINING,
    /** The host responds. */
    UP,
    /** The host responds, but is shutting down. */
    STOPPING,
    /** The host does not respond. Its members are not replaced yet, because it may restart. */
    DOWN,
    /** The host has not responded for so long that its members are replaced. */
    OUT;

    private static final Duration DOWN_AFTER = Duration.ofSeconds(3);
    private static final Duration OUT_AFTER = Duration.ofSeconds(15);

    /**
     * Returns the condition of a host that was in this condition at its last response.
     *
     * @param silence the time since that response, or since polling began if there was none
     */
    public HostLiveness after(Duration silence) {
        if (silence.compareTo(OUT_AFTER) >= 0) return OUT;
        return silence.compareTo(DOWN_AFTER) >= 0 ? DOWN : this;
    }

    /** Returns whether the host has stopped responding. */
    public boolean isDown() {
        return this == DOWN || this == OUT;
    }
}
