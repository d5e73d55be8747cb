package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.ReadableText;
import io.lynse.query.expression.Row;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Derives the label {@code detected_level} from an event's fields, or else from the start of its
 * line.
 */
public final class DetectedLevel {
    public static final String LABEL = "detected_level";

    private static final int SEARCHED_CHARS_MAX = 256;
    private static final List<String> FIELDS =
            List.of(
                    LABEL,
                    "level",
                    "severity",
                    "log_level",
                    "lvl",
                    "loglevel",
                    "levelname",
                    "severity_text",
                    "Level",
                    "LEVEL",
                    "Severity",
                    "SEVERITY",
                    "LogLevel");

    /** Each level has four of OpenTelemetry's severity numbers, which start at 1. */
    private static final List<String> OTLP_LEVELS =
            List.of("trace", "debug", "info", "warn", "error", "fatal");

    private static final String OTLP_SEVERITY = "severity_number";

    /** The header of klog and glog, which Kubernetes components write. */
    private static final Pattern KLOG =
            Pattern.compile("[IWEF]\\d{4}(?:\\d{4})? \\d\\d:\\d\\d:\\d\\d");

    private DetectedLevel() {}

    static String of(Row row) {
        for (String field : FIELDS) {
            String value = row.chunkHasLabel(field) ? row.label(field) : null;
            String level = value == null ? null : ofValue(value.toLowerCase(Locale.ROOT));
            if (level != null) return level;
        }
        if (row.chunkHasLabel(OTLP_SEVERITY)
                && row.get(OTLP_SEVERITY) instanceof Long number
                && number >= 1
                && number <= 4L * OTLP_LEVELS.size())
            return OTLP_LEVELS.get((number.intValue() - 1) / 4);
        return ofLine((String) Objects.requireNonNull(row.get(LogEvent.RAW)));
    }

    /** The numbers are those of Pino and Bunyan. */
    private static @Nullable String ofValue(String value) {
        return switch (value) {
            case "trc", "verbose", "finer", "finest", "10" -> "trace";
            case "dbg", "fine", "20" -> "debug";
            case "inf", "information", "informational", "30" -> "info";
            case "wrn", "40" -> "warn";
            case "err", "50" -> "error";
            case "alert" -> "critical";
            case "ftl", "emergency", "60" -> "fatal";
            default -> ofWord(value);
        };
    }

    private static @Nullable String ofWord(String word) {
        return switch (word) {
            case "trace", "debug", "info", "warn", "error", "critical", "fatal" -> word;
            case "notice" -> "info";
            case "warning" -> "warn";
            case "severe" -> "error";
            case "crit" -> "critical";
            case "emerg", "panic" -> "fatal";
            default -> null;
        };
    }

    private static String ofLine(String stored) {
        String line = ReadableText.withoutAnsi(stored);
        if (KLOG.matcher(line).lookingAt()) return ofInitial(line.charAt(0));
        for (int start = 0; start < Math.min(line.length(), SEARCHED_CHARS_MAX); ) {
            int end = start;
            while (end < line.length() && !isSeparator(line.charAt(end))) end++;
            boolean isKey = line.startsWith("=", end) || line.startsWith("\":", end);
            if (!isKey && end - start >= "INF".length() && end - start <= "critical".length()) {
                String level = ofLineWord(line.substring(start, end));
                if (level != null) return level;
            }
            start = end + 1;
        }
        return "unknown";
    }

    private static String ofInitial(char initial) {
        return switch (initial) {
            case 'I' -> "info";
            case 'W' -> "warn";
            case 'E' -> "error";
            default -> "fatal";
        };
    }

    /** An abbreviation must be in upper case, because "err" and "inf" are common in messages. */
    private static @Nullable String ofLineWord(String word) {
        String lowerCase = word.toLowerCase(Locale.ROOT);
        return switch (word) {
            case "TRC", "DBG", "INF", "WRN", "ERR", "FTL" -> ofValue(lowerCase);
            default -> ofWord(lowerCase);
        };
    }

    /** A path or a name such as {@code /debug/vars} or {@code error.log} is one word. */
    private static boolean isSeparator(char next) {
        return !Character.isLetterOrDigit(next)
                && next != '/'
                && next != '.'
                && next != '_'
                && next != '-';
    }
}
