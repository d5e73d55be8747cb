package io.lynse.alerts;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state machine of one rule. All methods are pure.
 *
 * <p>Windows are evaluated in order, and alerts are timed by the ends of windows. A leader that
 * resumes from an older state therefore reaches the same alerts, and progress without a transition
 * need not be stored.
 *
 * @param saved the rule that the alerts belong to, or null if it is deleted or disabled
 * @param cursorMillis the end of the last evaluated window
 * @param failure fires while the rule cannot be evaluated completely
 */
record RuleState(
        @Nullable SavedRule saved,
        long cursorMillis,
        List<Alert> alerts,
        @Nullable Alert failure,
        Outbox outbox) {
    static final RuleState EMPTY = new RuleState(null, 0, List.of(), null, Outbox.EMPTY);
    static final String FAILED = "LynseAlertRuleFailed";
    static final String SKIPPED = "LynseAlertWindowsSkipped";
    static final int ALERTS_MAX = 100;
    static final int MISSED_WINDOWS_MAX = 2000;

    private static final long CHECKPOINT_MILLIS = Duration.ofMinutes(10).toMillis();
    private static final int CHECKPOINT_WINDOWS = 60;

    /** The times of two nodes can differ slightly, although both use the agreed time. */
    private static final long CLOCK_SKEW_MILLIS_MAX = Duration.ofSeconds(10).toMillis();

    /**
     * The time of a transition, the destinations of its notifications, and the size that the state
     * may reach.
     */
    record Context(long nowMillis, Set<Destination.Kind> recipients, StateSize allowance) {
        Notification fired(Alert alert) {
            return new Notification(alert, null, nowMillis, recipients);
        }

        Notification resolved(Alert alert, long endMillis) {
            return new Notification(
                    alert, Math.max(endMillis, alert.sinceMillis()), nowMillis, recipients);
        }
    }

    RuleState {
        alerts = List.copyOf(alerts);
    }

    AlertRule rule() {
        return requireNonNull(saved).rule();
    }

    long nextEndMillis() {
        return cursorMillis + rule().intervalMillis();
    }

    /** Returns the end of the newest window whose delay has passed. */
    long latestEndMillis(long nowMillis) {
        long limit = nowMillis - rule().delayMillis();
        return limit - Math.floorMod(limit - cursorMillis, rule().intervalMillis());
    }

    boolean hasWork(long nowMillis) {
        return saved != null
                && (latestEndMillis(nowMillis) > cursorMillis || aheadOfClock(nowMillis));
    }

    private boolean aheadOfClock(long nowMillis) {
        return cursorMillis > nowMillis + CLOCK_SKEW_MILLIS_MAX;
    }

    List<Alert> firing() {
        return Stream.concat(alerts.stream().filter(Alert::firing), Stream.ofNullable(failure))
                .toList();
    }

    /** Resolves everything if the rule has changed. */
    RuleState withRule(@Nullable SavedRule next, Context context) {
        if (Objects.equals(saved, next)) return this;
        long cursor = next == null ? 0 : next.initialCursorMillis();
        return new RuleState(next, cursor, List.of(), null, outbox)
                .enqueue(
                        firing().stream()
                                .map(alert -> context.resolved(alert, cursorMillis))
                                .toList(),
                        context);
    }

    /**
     * Limits the missed windows, and rewinds a cursor that a wrong clock has put in the future. The
     * state does not show since when the clock was wrong, so the earlier windows are reported as a
     * gap.
     */
    RuleState withBoundedBacklog(Context context) {
        long latest = latestEndMillis(context.nowMillis());
        if (aheadOfClock(context.nowMillis())) {
            List<Alert> rewound =
                    alerts.stream()
                            .map(alert ->
                                    alert.withPhase(
                                            alert.firing(), Math.min(alert.sinceMillis(), latest)))
                            .toList();
            long cursor = latest - rule().intervalMillis();
            String summary =
                    "The clock was ahead, so the windows until %s were evaluated too early. Those that end after %s are evaluated again. Earlier ones may have missed events for as long as the clock was wrong."
                            .formatted(
                                    Instant.ofEpochMilli(cursorMillis),
                                    Instant.ofEpochMilli(cursor));
            return new RuleState(saved, cursor, rewound, failure, outbox)
                    .reportGap(summary, cursor, context.nowMillis(), context);
        }
        long oldest = latest - MISSED_WINDOWS_MAX * rule().intervalMillis();
        return cursorMillis >= oldest
                ? this
                : skipped(
                        oldest,
                        "more than " + MISSED_WINDOWS_MAX + " windows were missed",
                        context);
    }

    /** Moves the cursor past windows without evaluating them, and reports the gap. */
    RuleState skipped(long throughMillis, String reason, Context context) {
        String summary =
                "The windows that end from %s to %s were not evaluated: %s"
                        .formatted(
                                Instant.ofEpochMilli(nextEndMillis()),
                                Instant.ofEpochMilli(throughMillis),
                                reason);
        return new RuleState(saved, throughMillis, alerts, failure, outbox)
                .reportGap(summary, cursorMillis, throughMillis, context);
    }

    private RuleState reportGap(String summary, long fromMillis, long toMillis, Context context) {
        Alert gap = Alert.about(rule(), SKIPPED, summary, fromMillis);
        return enqueue(List.of(context.fired(gap), context.resolved(gap, toMillis)), context);
    }

    /**
     * Applies the result of the next window.
     *
     * @param lagging whether the evaluations cannot keep up with the interval
     */
    RuleState evaluated(List<Alert> matches, boolean lagging, Context context) {
        long end = nextEndMillis();
        LogQlOptions options = rule().logql();
        var unclaimed = new LinkedHashMap<Map<String, String>, Alert>();
        matches.forEach(match -> unclaimed.put(match.labels(), match));
        var active = new ArrayList<Alert>();
        var notifications = new ArrayList<Notification>();
        for (Alert alert : alerts) {
            Alert match = unclaimed.remove(alert.labels());
            if (match != null) {
                active.add(match.withPhase(alert.firing(), alert.sinceMillis()));
            } else if (alert.firing()) {
                // The minimum matters only after the clock was set back.
                long absentSince =
                        Math.min(end, requireNonNullElse(alert.absentSinceMillis(), end));
                if (options != null && end - absentSince < options.keepFiringForMillis())
                    active.add(alert.absentSince(absentSince));
                else notifications.add(context.resolved(alert, end));
            }
        }
        int count = active.size() + unclaimed.size();
        if (options != null && options.limit() > 0 && count > options.limit())
            return overLimit(options.limit(), context);
        unclaimed.values().stream().limit(ALERTS_MAX - active.size()).forEach(active::add);
        boolean fits = shrink(active, context.allowance().alertBytes());
        for (int i = 0; i < active.size(); i++) {
            Alert alert = active.get(i);
            if (alert.firing() || end - alert.sinceMillis() < rule().forMillis()) continue;
            active.set(i, alert.withPhase(true, end));
            notifications.add(context.fired(active.get(i)));
        }
        RuleState next =
                new RuleState(saved, end, active, failure, outbox).enqueue(notifications, context);
        if (count > ALERTS_MAX)
            return next.failed(
                    rule(),
                    "More than "
                            + ALERTS_MAX
                            + " groups meet the condition, and the rest have no alert. Group by"
                            + " fewer values.",
                    context);
        if (!fits)
            return next.failed(
                    rule(),
                    "The alerts of all rules have reached their limit of %s MiB. New groups get no alert, and annotations are not updated. Group by fewer values, or shorten labels and annotations."
                            .formatted(StateSize.TOTAL_MAX.alertBytes() >> 20),
                    context);
        if (lagging)
            return next.failed(
                    rule(),
                    "The evaluations are behind schedule. Raise the interval, or shorten the"
                            + " window.",
                    context);
        return next.recovered(context);
    }

    /**
     * Undoes the growth beyond a limit. An existing alert always stays, if necessary with its
     * previous annotations.
     *
     * @return false if the list was changed
     */
    private boolean shrink(List<Alert> active, long bytesMax) {
        long excess = active.stream().mapToLong(Alert::bytes).sum() - bytesMax;
        if (excess <= 0) return true;
        var previous = new HashMap<Map<String, String>, Alert>();
        alerts.forEach(alert -> previous.put(alert.labels(), alert));
        boolean unchanged = true;
        // The new alerts are at the end.
        for (int i = active.size() - 1; i >= 0 && excess > 0; i--) {
            Alert alert = active.get(i);
            Alert old = previous.get(alert.labels());
            long growth = alert.bytes() - (old == null ? 0 : old.bytes());
            if (growth <= 0) continue;
            if (old == null) active.remove(i);
            else active.set(i, alert.withAnnotations(old.annotations()));
            excess -= growth;
            unchanged = false;
        }
        return unchanged;
    }

    /** As in Loki, a rule that exceeds its own limit has no alerts at all. */
    private RuleState overLimit(int limit, Context context) {
        long end = nextEndMillis();
        List<Notification> resolutions =
                alerts.stream()
                        .filter(Alert::firing)
                        .map(alert -> context.resolved(alert, end))
                        .toList();
        return new RuleState(saved, end, List.of(), failure, outbox)
                .enqueue(resolutions, context)
                .failed(
                        rule(),
                        "The rule has more alerts than its limit of "
                                + limit
                                + ", so it sends none.",
                        context);
    }

    /** Records a failure. The cursor and the alerts stay as they are. */
    RuleState failed(AlertRule rule, String reason, Context context) {
        Alert alert = Alert.about(rule, FAILED, reason, context.nowMillis());
        if (failure == null)
            return withFailure(alert).enqueue(List.of(context.fired(alert)), context);
        return withFailure(
                new Alert(failure.labels(), alert.annotations(), "", true, failure.sinceMillis()));
    }

    RuleState recovered(Context context) {
        if (failure == null) return this;
        return withFailure(null)
                .enqueue(List.of(context.resolved(failure, context.nowMillis())), context);
    }

    RuleState withFailure(@Nullable Alert alert) {
        return new RuleState(saved, cursorMillis, alerts, alert, outbox);
    }

    RuleState withOutbox(Outbox next) {
        return new RuleState(saved, cursorMillis, alerts, failure, next);
    }

    RuleState withoutExpiredNotifications(Context context) {
        return outbox.queue().isEmpty() ? this : enqueue(List.of(), context);
    }

    private RuleState enqueue(List<Notification> notifications, Context context) {
        return withOutbox(
                outbox.add(
                        notifications,
                        firing(),
                        context.nowMillis(),
                        context.allowance().notificationBytes()));
    }

    /** Returns whether nothing remains to evaluate or to deliver. */
    boolean finished() {
        return saved == null && failure == null && outbox.queue().isEmpty();
    }

    /**
     * Returns whether this state must replace the stored one. New values and messages alone do not
     * count.
     */
    boolean supersedes(RuleState stored) {
        return !Objects.equals(saved, stored.saved)
                || !outbox.equals(stored.outbox)
                || (failure == null) != (stored.failure == null)
                || Math.abs(cursorMillis - stored.cursorMillis) >= checkpointMillis()
                || !phases().equals(stored.phases());
    }

    /** Bounds the windows that a new leader evaluates again before it reaches new events. */
    private long checkpointMillis() {
        if (saved == null) return CHECKPOINT_MILLIS;
        return Math.min(CHECKPOINT_MILLIS, CHECKPOINT_WINDOWS * rule().intervalMillis());
    }

    private List<Alert> phases() {
        return alerts.stream().map(Alert::withoutTexts).toList();
    }
}
