package io.lynse.alerts;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;

/**
 * A rule and its state, as the API shows them.
 *
 * @param evaluatedThrough the end of the last evaluated window, or null if there is none
 * @param undelivered the number of queued notifications
 */
public record RuleStatus(
        SavedRule saved,
        @Nullable Instant evaluatedThrough,
        List<Alert> alerts,
        @Nullable String error,
        int undelivered) {
    /** The most alerts that one rule can have. */
    public static final int ALERTS_MAX = RuleState.ALERTS_MAX;

    static RuleStatus of(SavedRule saved, RuleState state) {
        boolean current = saved.equals(state.saved());
        boolean evaluated = current && state.cursorMillis() != saved.initialCursorMillis();
        Alert failure = state.failure();
        return new RuleStatus(
                saved,
                evaluated ? Instant.ofEpochMilli(state.cursorMillis()) : null,
                current ? state.alerts() : List.of(),
                failure == null ? null : failure.annotations().get(Alert.SUMMARY),
                state.outbox().queue().size());
    }

    /** Returns the one word that describes the rule. */
    public String state() {
        if (!saved.rule().enabled()) return "disabled";
        if (error != null) return "failed";
        if (evaluatedThrough == null) return "new";
        if (alerts.isEmpty()) return "ok";
        return alerts.stream().anyMatch(Alert::firing) ? "firing" : "pending";
    }
}
