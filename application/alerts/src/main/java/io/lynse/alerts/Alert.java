package io.lynse.alerts;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * One group or series of a rule's result that meets the condition, or a failure of the rule.
 *
 * @param labels the identity of the alert
 * @param value the compared value in the last matching window; empty for a failure
 * @param sinceMillis the end of the window in which the alert became pending, or began to fire
 * @param absentSinceMillis while only {@code keep_firing_for} holds the alert, the end of the first
 *     window without it
 */
public record Alert(
        Map<String, String> labels,
        Map<String, String> annotations,
        String value,
        boolean firing,
        long sinceMillis,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long absentSinceMillis) {
    static final String NAME_LABEL = "alertname";
    static final String SUMMARY = "summary";
    private static final int OVERHEAD_BYTES = 256;
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    public Alert {
        labels = Collections.unmodifiableMap(new TreeMap<>(labels));
        annotations = Collections.unmodifiableMap(new TreeMap<>(annotations));
    }

    Alert(
            Map<String, String> labels,
            Map<String, String> annotations,
            String value,
            boolean firing,
            long sinceMillis) {
        this(labels, annotations, value, firing, sinceMillis, null);
    }

    /** Returns an alert about the rule itself. The rule's labels route it to the same receiver. */
    static Alert about(AlertRule rule, String name, String summary, long sinceMillis) {
        var labels = new HashMap<>(rule.fixedLabels());
        labels.put(NAME_LABEL, name);
        labels.put("rule", rule.name());
        return new Alert(
                labels,
                Map.of(SUMMARY, AlertText.abridge(summary, AlertRule.ANNOTATION_CHARS_MAX)),
                "",
                true,
                sinceMillis);
    }

    Alert withPhase(boolean fires, long millis) {
        return new Alert(labels, annotations, value, fires, millis, absentSinceMillis);
    }

    Alert withAnnotations(Map<String, String> texts) {
        return new Alert(labels, texts, value, firing, sinceMillis, absentSinceMillis);
    }

    /** Estimates the heap use, with one byte per character. */
    long bytes() {
        return OVERHEAD_BYTES + bytes(labels) + bytes(annotations);
    }

    private static long bytes(Map<String, String> texts) {
        long bytes = 0;
        for (Map.Entry<String, String> each : texts.entrySet())
            bytes += ENTRY_OVERHEAD_BYTES + each.getKey().length() + each.getValue().length();
        return bytes;
    }

    Alert absentSince(long millis) {
        return new Alert(labels, annotations, value, firing, sinceMillis, millis);
    }

    /** Returns the alert without the parts that can differ in each window. */
    Alert withoutTexts() {
        return new Alert(labels, Map.of(), "", firing, sinceMillis, absentSinceMillis);
    }

    /** Returns a key that differs each time the same labels begin to fire. */
    String occurrence() {
        return fingerprint() + "@" + sinceMillis;
    }

    String fingerprint() {
        return fingerprint(labels);
    }

    static String fingerprint(Map<String, String> labels) {
        var text = new StringBuilder();
        new TreeMap<>(labels)
                .forEach((name, label) ->
                        text.append(name)
                                .append('=')
                                .append(label.length())
                                .append(':')
                                .append(label));
        return AlertText.hash(text.toString());
    }
}
