package io.lynse.alerts;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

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
        boolean enabled) {
    static final int GROUP_COLUMNS_MAX = 8;
    static final int LABEL_CHARS_MAX = 256;
    static final int ANNOTATION_CHARS_MAX = 1024;
    private static final int QUERY_CHARS_MAX = 8192;
    private static final int ENTRIES_MAX = 8;
    private static final long DAY_MILLIS = 86_400_000;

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
        if (labels.containsKey(Alert.NAME_LABEL))
            throw invalid("labels", "cannot set alertname, which is the name of the rule");
        groupBy = List.copyOf(groupBy);
        labels = checked("labels", labels, LABEL_CHARS_MAX);
        annotations = checked("annotations", annotations, ANNOTATION_CHARS_MAX);
    }

    private static Map<String, String> checked(
            String field, Map<String, String> entries, int charsMax) {
        if (entries.size() > ENTRIES_MAX)
            throw invalid(field, "must have at most " + ENTRIES_MAX + " entries");
        entries.forEach(
                (key, value) -> {
                    if (!key.matches("[A-Za-z_]\\w{0,63}"))
                        throw invalid(
                                field,
                                "must have names of 1 to 64 ASCII letters, digits or '_' that do"
                                        + " not start with a digit");
                    if (value.isEmpty() || value.length() > charsMax)
                        throw invalid(
                                field + "." + key, "must have 1 to " + charsMax + " characters");
                });
        return Collections.unmodifiableMap(new TreeMap<>(entries));
    }

    static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, field + " " + reason));
    }
}
