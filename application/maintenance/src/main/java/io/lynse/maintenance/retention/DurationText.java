package io.lynse.maintenance.retention;

import java.time.Duration;
import java.util.List;

/** Formats durations as the configuration spells them. */
public final class DurationText {
    private record Unit(String suffix, long millis) {}

    private static final List<Unit> UNITS =
            List.of(
                    new Unit("d", 86_400_000),
                    new Unit("h", 3_600_000),
                    new Unit("m", 60_000),
                    new Unit("s", 1_000));

    private DurationText() {}

    public static String exact(Duration duration) {
        long millis = duration.toMillis();
        for (Unit unit : UNITS) {
            if (millis % unit.millis == 0) return millis / unit.millis + unit.suffix;
        }
        return millis + "ms";
    }

    /** Rounds to a unit of which the duration has at least two. */
    static String rounded(long millis) {
        for (Unit unit : UNITS) {
            if (millis >= 2 * unit.millis)
                return Math.round((double) millis / unit.millis) + unit.suffix;
        }
        return millis + "ms";
    }
}
