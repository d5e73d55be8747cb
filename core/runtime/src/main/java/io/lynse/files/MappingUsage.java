package io.lynse.files;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.time.Duration;

/** The number of memory mappings of a process, and the kernel's limit for that number. */
public record MappingUsage(int used, int limit) {
    /** The usage of a process that has no limit, or that does not report one. */
    public static final MappingUsage UNLIMITED = new MappingUsage(0, Integer.MAX_VALUE);

    public static final String ADVICE =
            "Raise vm.max_map_count on the node's machine (sysctl -w), or drop collections or"
                    + " indexes";

    private static final int WARNING_PERCENT = 60;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);

    /**
     * What needs mappings, with the share of the limit at which it gets no more. The last tenth is
     * for the JVM, and for files that are mapped only briefly.
     */
    public enum Purpose {
        INDEX_FILE(65),
        NEW_COLLECTION(75),
        SMALL_FILE(80),
        LARGE_FILE(90);

        private final int percentMax;

        Purpose(int percentMax) {
            this.percentMax = percentMax;
        }
    }

    public boolean isNearLimit() {
        return reaches(WARNING_PERCENT);
    }

    public boolean allows(Purpose purpose) {
        return !reaches(purpose.percentMax);
    }

    private boolean reaches(int percent) {
        return 100L * used >= (long) percent * limit;
    }

    /**
     * Checks a client's request. Applying a log entry must never depend on this check.
     *
     * @throws LynseException Unavailable if the node has too few mappings for another collection
     */
    public void requireRoomForCollection(String node) {
        if (allows(Purpose.NEW_COLLECTION)) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        "cannot create a collection: " + describe(node) + ". " + ADVICE,
                        RETRY_AFTER));
    }

    public String describe(String node) {
        return node + " uses " + used + " of the " + limit + " memory mappings that Linux allows";
    }
}
