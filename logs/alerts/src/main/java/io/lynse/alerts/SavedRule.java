package io.lynse.alerts;

/** A rule and the time of its last change, from which its windows are counted. */
public record SavedRule(AlertRule rule, long updatedMillis) {
    /** Returns the cursor with which the first window is due at the time of the change. */
    long initialCursorMillis() {
        return updatedMillis - rule.delayMillis() - rule.intervalMillis();
    }
}
