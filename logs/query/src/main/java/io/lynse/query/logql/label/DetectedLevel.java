package io.lynse.query.logql.label;

import io.lynse.events.model.ReadableText;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.logql.label.LabelSource.Input;
import io.lynse.query.logql.label.LabelSource.Reading;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Derives the label {@code detected_level} from an event's fields, or else from the start of its
 * line.
 */
public final class DetectedLevel {
    public static final String LABEL = "detected_level";

    /**
     * Block summaries store levels with this number. Increase it whenever the level of a stored
     * event changes, so that queries ignore the older levels.
     */
    public static final int RULES_VERSION = 1;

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

    private static final Map<String, String> LEVEL_WORDS =
            Map.ofEntries(
                    Map.entry("trace", "trace"),
                    Map.entry("debug", "debug"),
                    Map.entry("info", "info"),
                    Map.entry("warn", "warn"),
                    Map.entry("error", "error"),
                    Map.entry("critical", "critical"),
                    Map.entry("fatal", "fatal"),
                    Map.entry("notice", "info"),
                    Map.entry("warning", "warn"),
                    Map.entry("severe", "error"),
                    Map.entry("crit", "critical"),
                    Map.entry("emerg", "fatal"),
                    Map.entry("panic", "fatal"));

    // With a branch per character, each new kind of line would discard the compiled code.
    private static final boolean[] ASCII_SEPARATORS =
            asciiTable(each -> !Character.isLetterOrDigit(each) && "/._-".indexOf(each) < 0);
    private static final boolean[] LEVEL_INITIALS =
            asciiTable(each -> "cdefinpstw".indexOf(Character.toLowerCase(each)) >= 0);

    private DetectedLevel() {}

    private static boolean[] asciiTable(IntPredicate test) {
        var table = new boolean[128];
        for (int each = 0; each < table.length; each++) table[each] = test.test(each);
        return table;
    }

    /**
     * What the client sent has priority over the fields of the line.
     *
     * @param labels the field of each pushed label
     * @param metadata the field of each name of the structured metadata
     */
    static LabelSource source(
            Map<String, String> labels, Map<String, String> metadata, LabelColumns columns) {
        var fields = new LinkedHashSet<String>();
        for (Map<String, String> sent : List.of(labels, metadata)) {
            for (String name : FIELDS) {
                String field = sent.get(name);
                if (field != null) fields.add(field);
            }
        }
        for (String name : FIELDS) {
            // A resource attribute describes the sender, and not the event.
            for (String field : columns.storedFields(name)) {
                if (LabelColumns.spelling(field).equals(name)) fields.add(field);
            }
        }
        var inputs = new ArrayList<Input>();
        for (String field : fields) inputs.add(new Input(field, Reading.LEVEL));
        if (columns.isStored(OTLP_SEVERITY))
            inputs.add(new Input(OTLP_SEVERITY, Reading.SEVERITY_NUMBER));
        return new LabelSource(inputs, null, true);
    }

    static @Nullable String ofText(String value) {
        return ofValue(value.toLowerCase(Locale.ROOT));
    }

    static @Nullable String ofSeverityNumber(Object value) {
        return value instanceof Long number && number >= 1 && number <= 4L * OTLP_LEVELS.size()
                ? OTLP_LEVELS.get((number.intValue() - 1) / 4)
                : null;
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
        return LEVEL_WORDS.get(word);
    }

    static String ofLine(String stored) {
        QueryWork.count(QueryWork.ITEM_STEPS + stored.length());
        String line = ReadableText.withoutAnsi(stored);
        if (!line.isEmpty()
                && "IWEF".indexOf(line.charAt(0)) >= 0
                && KLOG.matcher(line).lookingAt()) return ofInitial(line.charAt(0));
        for (int start = 0; start < Math.min(line.length(), SEARCHED_CHARS_MAX); ) {
            int end = wordEnd(line, start);
            if (end - start >= "INF".length()
                    && end - start <= "critical".length()
                    && mayStartLevel(line.charAt(start))
                    && !line.startsWith("=", end)
                    && !line.startsWith("\":", end)) {
                String level = ofLineWord(line.substring(start, end));
                if (level != null) return level;
            }
            start = end + 1;
        }
        return "unknown";
    }

    private static int wordEnd(String line, int start) {
        int end = start;
        while (end < line.length() && !isSeparator(line.charAt(end))) end++;
        return end;
    }

    private static boolean mayStartLevel(char first) {
        return first < LEVEL_INITIALS.length && LEVEL_INITIALS[first];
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
        return next < ASCII_SEPARATORS.length
                ? ASCII_SEPARATORS[next]
                : !Character.isLetterOrDigit(next);
    }
}
