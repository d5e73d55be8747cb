package io.lynse.coordinator.placement;

import io.lynse.metadata.HostImage;

import java.util.Locale;

/** The state of a host as the API and the metrics show it. */
public enum HostState {
    UP,
    JOINING,
    /** An operator is draining the host, or the host is shutting down. */
    DRAINING,
    DOWN;

    public static HostState of(HostImage host, HostLiveness liveness) {
        return switch (liveness) {
            case DOWN, ABSENT, OUT -> DOWN;
            case STOPPING -> DRAINING;
            case JOINING -> host.draining() ? DRAINING : JOINING;
            case UP -> host.draining() ? DRAINING : UP;
        };
    }

    /** Returns the lower-case name that appears in JSON, metrics and logs. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
