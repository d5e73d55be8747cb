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
    /** The host is still down. Only the members whose groups cannot wait are replaced. */
    ABSENT,
    /** The host has not responded for so long that its members are replaced. */
    OUT;

    private static final Duration DOWN_AFTER = Duration.ofSeconds(3);
    private static final Duration ABSENT_AFTER = Duration.ofSeconds(15);

    /**
     * Returns the condition of a host that was in this condition at its last response.
     *
     * @param silence the time since that response, or since polling began if there was none
     * @param replacementWait the silence after which all members of the host are replaced
     * @param detectionTime the silence that the probe settings tolerate
     */
    public HostLiveness after(Duration silence, Duration replacementWait, Duration detectionTime) {
        if (silence.compareTo(detectionTime) < 0) return this;
        if (silence.compareTo(replacementWait) >= 0) return OUT;
        if (silence.compareTo(ABSENT_AFTER) >= 0) return ABSENT;
        return silence.compareTo(DOWN_AFTER) >= 0 ? DOWN : this;
    }

    /** Returns whether the host has stopped responding. */
    public boolean isDown() {
        return this == DOWN || this == ABSENT || this == OUT;
    }
}
