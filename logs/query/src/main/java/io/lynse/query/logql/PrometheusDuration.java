package io.lynse.query.logql;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The durations of Prometheus, such as {@code 1h30m}: whole numbers with units in descending order.
 */
public final class PrometheusDuration {
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "(?:#y)?(?:#w)?(?:#d)?(?:#h)?(?:#m)?(?:#s)?(?:#ms)?"
                            .replace("#", "(\\d{1,8})"));
    private static final long[] UNIT_MILLIS = {
        31_536_000_000L, 604_800_000, 86_400_000, 3_600_000, 60_000, 1000, 1
    };

    private PrometheusDuration() {}

    /** Returns empty if the text is not a duration. */
    public static OptionalLong millis(String text) {
        if (text.equals("0")) return OptionalLong.of(0);
        Matcher parts = SYNTAX.matcher(text);
        if (text.isEmpty() || !parts.matches()) return OptionalLong.empty();
        long millis = 0;
        for (int i = 0; i < UNIT_MILLIS.length; i++) {
            if (parts.group(i + 1) != null)
                millis += Long.parseLong(parts.group(i + 1)) * UNIT_MILLIS[i];
        }
        return OptionalLong.of(millis);
    }
}
