package io.lynse.alerts;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The definition of a rule. {@link RuleQuery} checks the parts that depend on the query.
 *
 * @param groupBy the columns that identify an alert; if empty, the keys of the last aggregation
 * @param forMillis how long the condition must hold before an alert fires
 * @param delayMillis the time between the end of a window and its evaluation
 * @param logql null if the query is a native one
 */
public record AlertRule(
        String name,
        String query,
        String condition,
        List<String> groupBy,
        long windowMillis,
        long intervalMillis,
        long forMillis,
        long delayMillis,
        Map<String, String> labels,
        Map<String, String> annotations,
        boolean enabled,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable LogQlOptions logql) {
    static final int GROUP_COLUMNS_MAX = 8;
    static final int LABEL_CHARS_MAX = 256;
    static final int ANNOTATION_CHARS_MAX = 1024;
    private static final int QUERY_CHARS_MAX = 8192;
    private static final int ENTRIES_MAX = 8;
    static final long DAY_MILLIS = 86_400_000;
    private static final long LOGQL_OUTAGE_DELAY_MILLIS_MIN = 30_000;

    public AlertRule {
        if (!name.matches("\\w[\\w.-]{0,99}"))
            throw invalid(
                    "name",
                    "must have 1 to 100 ASCII letters, digits, '_', '.' or '-', and cannot start"
                            + " with '.' or '-'");
        if (query.isBlank() || query.length() > QUERY_CHARS_MAX)
            throw invalid("query", "must have 1 to " + QUERY_CHARS_MAX + " characters");
        if (condition.length() > LABEL_CHARS_MAX)
            throw invalid("condition", "must have at most " + LABEL_CHARS_MAX + " characters");
        if (windowMillis < 1000 || windowMillis > 7 * DAY_MILLIS)
            throw invalid("window", "must be from 1s to 7d");
        if (intervalMillis < 1000 || intervalMillis > windowMillis)
            throw invalid(
                    "interval",
                    "must be from 1s to the length of the window, so that every event is in a"
                            + " window");
        if (forMillis < 0 || forMillis > DAY_MILLIS) throw invalid("for", "must be from 0s to 1d");
        if (delayMillis < 0 || delayMillis > DAY_MILLIS)
            throw invalid("delay", "must be from 0s to 1d");
        groupBy = List.copyOf(groupBy);
        if (logql == null) {
            if (labels.containsKey(Alert.NAME_LABEL))
                throw invalid("labels", "cannot set alertname, which is the name of the rule");
            labels = checked("labels", labels, ENTRIES_MAX, 1, LABEL_CHARS_MAX);
            annotations = checked("annotations", annotations, ENTRIES_MAX, 1, ANNOTATION_CHARS_MAX);
        } else {
            labels = LogQlOptions.checkedTexts("labels", labels);
            annotations = LogQlOptions.checkedTexts("annotations", annotations);
        }
    }

    /**
     * Returns a LogQL rule. Its expression contains the condition, the groups and the time range.
     */
    public static AlertRule ofLogQl(
            String name,
            String expression,
            long intervalMillis,
            long forMillis,
            long delayMillis,
            Map<String, String> labels,
            Map<String, String> annotations,
            boolean enabled,
            LogQlOptions options) {
        if (intervalMillis < 1000 || intervalMillis > 7 * DAY_MILLIS)
            throw invalid("interval", "must be from 1s to 7d");
        return new AlertRule(
                name,
                expression,
                "",
                List.of(),
                intervalMillis,
                intervalMillis,
                forMillis,
                delayMillis,
                labels,
                annotations,
                enabled,
                options);
    }

    public AlertRule withEnabled(boolean isEnabled) {
        return new AlertRule(
                name,
                query,
                condition,
                groupBy,
                windowMillis,
                intervalMillis,
                forMillis,
                delayMillis,
                labels,
                annotations,
                isEnabled,
                logql);
    }

    /** Returns the labels that do not depend on a result. */
    Map<String, String> fixedLabels() {
        if (logql == null) return labels;
        var fixed = new TreeMap<>(labels);
        fixed.values().removeIf(text -> text.isEmpty() || text.contains("{{"));
        logql.addExternalLabels(fixed);
        return fixed;
    }

    /** Returns how long shippers may retry after an outage. Rule files rarely have a delay. */
    long outageDelayMillis() {
        return logql == null ? delayMillis : Math.max(delayMillis, LOGQL_OUTAGE_DELAY_MILLIS_MIN);
    }

    static Map<String, String> checked(
            String field, Map<String, String> entries, int entriesMax, int charsMin, int charsMax) {
        if (entries.size() > entriesMax)
            throw invalid(field, "must have at most " + entriesMax + " entries");
        entries.forEach((key, value) -> {
            if (!key.matches("[A-Za-z_]\\w{0,63}"))
                throw invalid(
                        field,
                        "must have names of 1 to 64 ASCII letters, digits or '_' that do"
                                + " not start with a digit, but one is '"
                                + AlertText.abridge(key, 80)
                                + "'");
            if (value.length() < charsMin || value.length() > charsMax)
                throw invalid(
                        field + "." + key,
                        "must have " + charsMin + " to " + charsMax + " characters");
        });
        return Collections.unmodifiableMap(new TreeMap<>(entries));
    }

    static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, field + " " + reason));
    }
}
