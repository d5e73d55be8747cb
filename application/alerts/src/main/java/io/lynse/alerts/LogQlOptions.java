package io.lynse.alerts;

import io.lynse.model.collection.Names;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The parts of a rule that only LogQL rules have.
 *
 * @param alertName the label {@code alertname}, which several rules can share
 * @param stream the only stream that the rule reads, or null for all streams
 * @param keepFiringForMillis how long an alert keeps firing after its series has disappeared
 * @param limit the rule sends no alert while it has more than this many; 0 for no limit
 * @param externalLabels are added to each alert that lacks them
 * @param origin null unless the rule was imported
 */
public record LogQlOptions(
        String alertName,
        @Nullable String stream,
        long keepFiringForMillis,
        int limit,
        Map<String, String> externalLabels,
        @Nullable Origin origin) {
    private static final int ENTRIES_MAX = 32;
    private static final int TEXT_CHARS_MAX = 8192;

    /** The place of an imported rule in the rule files. */
    public record Origin(String namespace, String group) {
        public Origin {
            requireName("namespace", namespace);
            requireName("group", group);
        }
    }

    public LogQlOptions {
        requireName("alertname", alertName);
        stream = checkedStream(stream);
        if (keepFiringForMillis < 0 || keepFiringForMillis > 7 * AlertRule.DAY_MILLIS)
            throw AlertRule.invalid("keep_firing_for", "must be from 0s to 7d");
        if (limit < 0) throw AlertRule.invalid("limit", "cannot be negative");
        externalLabels = checkedExternalLabels(externalLabels);
    }

    /** Returns the stream's name or null, or throws InvalidArgument. */
    public static @Nullable String checkedStream(@Nullable String stream) {
        if (stream == null) return null;
        String name = Names.stream(stream);
        if (name.equals("fake"))
            throw AlertRule.invalid(
                    "stream",
                    "cannot be 'fake', which is Loki's name for no tenant; omit the stream");
        return name;
    }

    /** Returns an immutable copy, or throws InvalidArgument. */
    public static Map<String, String> checkedExternalLabels(Map<String, String> labels) {
        return AlertRule.checked(
                "external_labels", labels, ENTRIES_MAX, 1, AlertRule.LABEL_CHARS_MAX);
    }

    private static void requireName(String field, String name) {
        if (name.isBlank() || name.length() > AlertRule.LABEL_CHARS_MAX)
            throw AlertRule.invalid(
                    field, "must have 1 to " + AlertRule.LABEL_CHARS_MAX + " characters");
    }

    static Map<String, String> checkedTexts(String field, Map<String, String> templates) {
        return AlertRule.checked(field, templates, ENTRIES_MAX, 0, TEXT_CHARS_MAX);
    }

    void addExternalLabels(Map<String, String> labels) {
        externalLabels.forEach(labels::putIfAbsent);
    }
}
