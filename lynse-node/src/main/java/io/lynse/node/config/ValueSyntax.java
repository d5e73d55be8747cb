package io.lynse.node.config;

import io.lynse.http.text.Spelling;
import io.lynse.model.cluster.HostRole;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses configuration values. An invalid value causes an {@link IllegalArgumentException} whose
 * message states the expected form. The items of a list are separated by commas.
 */
final class ValueSyntax {

    private static final Pattern SIZE =
            Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?) ?(?:([kmgt])(?:i?b)?|b)?");
    private static final Pattern DURATION_PART =
            Pattern.compile("\\G(\\d{1,9}(?:\\.\\d{1,9})?)(ms|[smhdw])");
    private static final Map<String, Long> UNIT_MILLIS =
            Map.of(
                    "ms",
                    1L,
                    "s",
                    1_000L,
                    "m",
                    60_000L,
                    "h",
                    3_600_000L,
                    "d",
                    86_400_000L,
                    "w",
                    604_800_000L);

    private ValueSyntax() {}

    /** Parses a size such as {@code 512mb}. Units are powers of 1,024. */
    static long bytes(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) throw invalid(text, "a size, such as 512mb or 4gb");
        int shift = size.group(2) == null ? 0 : 10 * ("kmgt".indexOf(size.group(2)) + 1);
        var bytes =
                new BigDecimal(size.group(1))
                        .multiply(BigDecimal.valueOf(1L << shift))
                        .toBigInteger();
        if (bytes.bitLength() >= Long.SIZE) throw invalid(text, "a size below 2^63 bytes");
        return bytes.longValue();
    }

    /** Parses a duration such as {@code 30d} or {@code 1h30m}. */
    static Duration duration(String text) {
        Matcher part = DURATION_PART.matcher(text);
        Duration total = Duration.ZERO;
        int end = 0;
        while (part.find()) {
            long unit = Objects.requireNonNull(UNIT_MILLIS.get(part.group(2)));
            total = total.plusMillis(Math.round(Double.parseDouble(part.group(1)) * unit));
            end = part.end();
        }
        if (end < text.length() || !total.isPositive()) {
            throw invalid(
                    text, "a positive duration with a unit (ms, s, m, h, d or w), such as 30d");
        }
        return total;
    }

    static void name(String text) {
        if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,127}")) {
            throw invalid(
                    text,
                    "up to 128 letters, digits, '.', '_' and '-', starting with a letter or digit");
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
            oneOf(names).accept(item);
            roles.add(HostRole.valueOf(item.toUpperCase(Locale.ROOT)));
        }
        return roles;
    }

    /** Returns the seeds as {@code HOST:PORT}. A seed without a port has the default port. */
    static List<String> seeds(String text) {
        var seeds = new ArrayList<String>();
        for (String item : items(text)) {
            String seed =
                    HostPort.parse(item.toLowerCase(Locale.ROOT), NodeConfig.GRPC_PORT).toString();
            if (seeds.contains(seed)) {
                throw new IllegalArgumentException(
                        "'" + seed + "' is listed twice; list each seed once");
            }
            seeds.add(seed);
        }
        return seeds;
    }

    static Consumer<String> oneOf(String... choices) {
        List<String> known = List.of(choices);
        return text -> {
            if (known.contains(text.toLowerCase(Locale.ROOT))) return;
            throw new IllegalArgumentException(
                    "unknown value '"
                            + text
                            + "'"
                            + Spelling.suggestion(text, known)
                            + "; use one of: "
                            + String.join(", ", known));
        };
    }

    static Consumer<String> between(int min, int max) {
        return text -> {
            if (!text.matches("\\d{1,9}")
                    || Integer.parseInt(text) < min
                    || Integer.parseInt(text) > max) {
                throw invalid(text, "a whole number from " + min + " to " + max);
            }
        };
    }

    private static List<String> items(String text) {
        return Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }

    private static IllegalArgumentException invalid(String text, String expected) {
        return new IllegalArgumentException("invalid value '" + text + "'; expected " + expected);
    }
}
