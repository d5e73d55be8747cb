package io.lynse.alerts;

import java.util.Map;

/** A rule and the time of its last change, from which its windows are counted. */
public record SavedRule(AlertRule rule, long updatedMillis) {
    /** Adds or replaces a rule. An identical definition keeps its time, and so its alerts. */
    public static void put(Map<String, SavedRule> rules, AlertRule rule, long nowMillis) {
        rules.merge(
                rule.name(),
                new SavedRule(rule, nowMillis),
                (old, next) -> old.rule().equals(rule) ? old : next);
    }

    /** Returns the cursor with which the first window is due at the time of the change. */
    long initialCursorMillis() {
        return updatedMillis - rule.delayMillis() - rule.intervalMillis();
    }
}
