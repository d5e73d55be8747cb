package io.lynse.cli.status;

import java.util.Locale;

/** The health of a cluster, from best to worst. */
enum HealthLevel {
    HEALTHY(0),
    // The codes from 1 to 4 have other meanings in every command.
    DEGRADED(5),
    DOWN(6);

    private final int exitCode;

    HealthLevel(int exitCode) {
        this.exitCode = exitCode;
    }

    /** Parses the API's {@code status}. An unknown value is never reported as healthy. */
    static HealthLevel of(String status) {
        return switch (status) {
            case "healthy" -> HEALTHY;
            case "down" -> DOWN;
            default -> DEGRADED;
        };
    }

    /** Returns the exit code of {@code --check}. */
    int exitCode() {
        return exitCode;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
