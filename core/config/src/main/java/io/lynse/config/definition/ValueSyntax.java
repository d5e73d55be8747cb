package io.lynse.config.definition;

import io.lynse.model.cluster.HostRole;
import io.lynse.text.Spelling;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Parses configuration values. An invalid value causes an {@link IllegalArgumentException} whose
 * message states the expected form. The items of a list are separated by commas.
 */
final class ValueSyntax {

    private ValueSyntax() {}

    static String name(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,127}")) {
            throw invalid(
                    text,
                    "up to 128 letters, digits, '.', '_' and '-', starting with a letter or digit");
        }
        return text;
    }

    /** Returns the text as it is, because the default port depends on another setting. */
    static String address(String text) {
        var _ = HostPort.parse(text, HostPort.CLUSTER_PORT);
        return text;
    }

    static double seconds(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException malformed) {
            throw invalid(text, "a number of seconds without a unit, such as 2.5");
        }
    }

    static void httpUrl(String text) {
        // The message omits the value, because a URL can contain a password.
        if (!text.matches("https?://[^\\s/]+(/\\S*)?")) {
            throw new IllegalArgumentException(
                    "expected a URL that starts with http:// or https://");
        }
    }

    static Set<HostRole> roles(String text) {
        String[] names =
                Arrays.stream(HostRole.values()).map(HostRole::toString).toArray(String[]::new);
        var roles = EnumSet.noneOf(HostRole.class);
        for (String item : items(text)) {
            oneOf(item, names);
            roles.add(HostRole.valueOf(item.toUpperCase(Locale.ROOT)));
        }
        return roles;
    }

    /** Returns the seeds as {@code HOST:PORT}. A seed without a port has the default port. */
    static List<String> seeds(String text) {
        var seeds = new ArrayList<String>();
        for (String item : items(text)) {
            String seed =
                    HostPort.parse(item.toLowerCase(Locale.ROOT), HostPort.CLUSTER_PORT).toString();
            if (seeds.contains(seed)) {
                throw new IllegalArgumentException(
                        "'" + seed + "' is listed twice; list each seed once");
            }
            seeds.add(seed);
        }
        return seeds;
    }

    static void oneOf(String text, String... choices) {
        List<String> known = List.of(choices);
        if (known.contains(text.toLowerCase(Locale.ROOT))) return;
        throw new IllegalArgumentException(
                "unknown value '%s'%s; use one of: %s"
                        .formatted(
                                text, Spelling.suggestion(text, known), String.join(", ", known)));
    }

    static void between(String text, long min, long max) {
        if (!text.matches("-?\\d{1,18}")
                || Long.parseLong(text) < min
                || Long.parseLong(text) > max) {
            throw invalid(text, "a whole number from " + min + " to " + max);
        }
    }

    private static List<String> items(String text) {
        return Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }

    private static IllegalArgumentException invalid(String text, String expected) {
        return new IllegalArgumentException("invalid value '" + text + "'; expected " + expected);
    }
}
