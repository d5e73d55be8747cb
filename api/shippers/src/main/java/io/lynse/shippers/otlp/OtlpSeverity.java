package io.lynse.shippers.otlp;

import java.util.List;
import java.util.Locale;

/** OpenTelemetry's severity numbers: six levels with four numbers each, starting at 1. */
final class OtlpSeverity {
    static final int UNSPECIFIED = 0;

    private static final List<String> LEVELS =
            List.of("trace", "debug", "info", "warn", "error", "fatal");
    private static final int NUMBERS_PER_LEVEL = 4;
    private static final String ENUM_PREFIX = "severity_number_";

    private OtlpSeverity() {}

    /** Returns the level of a number, such as {@code error} for 17 to 20, or "" if it has none. */
    static String level(long number) {
        if (number < 1 || number > (long) LEVELS.size() * NUMBERS_PER_LEVEL) return "";
        return LEVELS.get((int) (number - 1) / NUMBERS_PER_LEVEL);
    }

    /**
     * Returns the number of a name such as {@code SEVERITY_NUMBER_WARN2}, or 0 if it is unknown.
     */
    static int number(String enumName) {
        String name = enumName.toLowerCase(Locale.ROOT);
        if (name.startsWith(ENUM_PREFIX)) name = name.substring(ENUM_PREFIX.length());
        int step = name.isEmpty() ? -1 : "1234".indexOf(name.charAt(name.length() - 1));
        int level = LEVELS.indexOf(step < 0 ? name : name.substring(0, name.length() - 1));
        return level < 0 ? UNSPECIFIED : level * NUMBERS_PER_LEVEL + 1 + Math.max(step, 0);
    }
}
