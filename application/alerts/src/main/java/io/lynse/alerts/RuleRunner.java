package io.lynse.alerts;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.maintenance.retention.AgreedTime;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Evaluates one rule and delivers its notifications, during one leadership. One thread at a time
 * may call {@link #step}.
 *
 * <p>A transition is stored before it is sent, and a notification is removed after it is accepted.
 * A crash can therefore repeat a notification, but cannot lose it. Each write is conditional on the
 * stored state, so a deposed leader cannot overwrite the work of its successor. Only a failure is
 * sent even if it cannot be stored, because the storage may be its cause.
 */
final class RuleRunner {
    private static final Logger log = LoggerFactory.getLogger(RuleRunner.class);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration CATCH_UP_SLICE = Duration.ofSeconds(2);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(5);
    private static final long WAIT_MILLIS_MAX = 60_000;
    private static final int NOTIFICATIONS_PER_SLICE = 20;
    private static final String NO_QUERY_SLOT =
            "Other alert rules use all query slots. Raise the intervals of slow rules.";

    /** Returns the matches of one window, or throws if the result would be incomplete. */
    interface WindowQuery {
        List<Alert> matches(AlertRule rule, long endMillis, List<Alert> active)
                throws InterruptedException, NoQuerySlotException;
    }

    /** Other rules have occupied all query slots for the whole wait, so the query did not run. */
    static final class NoQuerySlotException extends Exception {}

    /** The dependencies that all runners share. */
    record Services(
            AlertStore store,
            WindowQuery query,
            List<? extends Destination> destinations,
            BooleanSupplier leader,
            AlertMeters meters,
            Supplier<StateSize> totalSize,
            Supplier<AgreedTime> time,
            LongSupplier nanoClock) {
        Deadline after(Duration time) {
            return Deadline.after(time, nanoClock);
        }
    }

    /** Another leader has taken over, or has changed the stored state. */
    private static final class SupersededException extends Exception {}

    private final String name;
    private final Services services;
    private final List<RuleSender> senders;
    private RuleState stored = RuleState.EMPTY;
    private volatile RuleState state = RuleState.EMPTY;
    private volatile StateSize size = StateSize.ZERO;
    private boolean loaded;
    private boolean afterOutage = true;
    private @Nullable SavedRule requested;
    private Deadline nextAttempt;
    private Deadline catchUp;

    RuleRunner(String name, Services services) {
        this.name = name;
        this.services = services;
        senders =
                services.destinations().stream()
                        .map(each -> new RuleSender(each, services))
                        .toList();
        nextAttempt = services.after(Duration.ZERO);
        catchUp = services.after(CATCH_UP_TIMEOUT);
    }

    RuleState state() {
        return state;
    }

    /** Returns the size of the state, or of its successor while that is being stored. */
    StateSize size() {
        return size;
    }

    void reportErrors(Map<String, String> errorsByDestination) {
        senders.forEach(sender -> sender.reportError(errorsByDestination));
    }

    /**
     * Does the work that is due.
     *
     * @param listed the rule as last read, or null if it is deleted
     * @return false if the rule is deleted or disabled, and nothing remains to deliver
     */
    boolean step(@Nullable SavedRule listed) throws InterruptedException {
        SavedRule wanted = ifEnabled(listed);
        try {
            if (nextAttempt.passed() || !Objects.equals(wanted, requested)) attempt(wanted);
            deliver();
        } catch (SupersededException superseded) {
            loaded = false;
            nextAttempt = services.after(Duration.ZERO);
        }
        return wanted != null || !loaded || !stored.finished() || !state.finished();
    }

    private static @Nullable SavedRule ifEnabled(@Nullable SavedRule saved) {
        return saved != null && saved.rule().enabled() ? saved : null;
    }

    private void attempt(@Nullable SavedRule wanted)
            throws InterruptedException, SupersededException {
        requested = wanted;
        if (loaded && Objects.equals(wanted, state.saved()) && !state.hasWork(now())) return;
        try {
            load();
            if (!Objects.equals(wanted, state.saved())) applyRuleChange();
            if (state.saved() == null) commit(state.recovered(context()));
            else if (state.hasWork(now())) evaluateDueWindows();
        } catch (NoQuerySlotException waited) {
            // This is no outage. Its extra queries and pauses would only lengthen the queue.
            if (catchUp.passed()) recordFailure(state.rule(), NO_QUERY_SLOT, null);
        } catch (RuntimeException failure) {
            requireLeadership();
            if (wanted == null) return;
            afterOutage = true;
            pause(wanted.rule().intervalMillis());
            recordFailure(wanted.rule(), reason(failure), isExpected(failure) ? null : failure);
        }
    }

    /** Adopts a write of another leader, or an own write whose outcome was unknown. */
    private void load() {
        RuleState current = services.store().state(name, Deadline.after(STORE_TIMEOUT));
        if (!current.equals(stored)) {
            // A failure that was sent without being stored still needs its resolution.
            boolean keepsFailure = stored.failure() == null && current.failure() == null;
            state = keepsFailure ? current.withFailure(state.failure()) : current;
            stored = current;
            size = StateSize.of(state);
        }
        loaded = true;
    }

    /** Reads the rule again, because the caller's list can be older than the state. */
    private void applyRuleChange() throws SupersededException {
        SavedRule current =
                ifEnabled(services.store().rules(Deadline.after(STORE_TIMEOUT)).get(name));
        if (Objects.equals(current, state.saved())) return;
        commit(state.withRule(current, context()));
        afterOutage = false;
        nextAttempt = services.after(Duration.ZERO);
        catchUp = services.after(CATCH_UP_TIMEOUT);
    }

    private void evaluateDueWindows()
            throws InterruptedException, NoQuerySlotException, SupersededException {
        if (services.time().get().disputed())
            throw new LynseException(
                    new LynseError.Conflict(
                            "The clocks of the nodes disagree, and no majority shows which is"
                                    + " right. Correct the clock that lynse status reports as"
                                    + " clock_skew."));
        if (afterOutage) {
            // Shippers were probably blocked too. Once queries work, allow time for their retries.
            var _ = query(state.latestEndMillis(now()));
            afterOutage = false;
            pause(state.rule().outageDelayMillis());
            return;
        }
        commitSkip(state.withBoundedBacklog(context()));
        Deadline slice = services.after(CATCH_UP_SLICE);
        // Catching up alternates with delivery, so that it does not overflow the outbox.
        int queuedMax = state.outbox().queue().size() + NOTIFICATIONS_PER_SLICE;
        while (state.nextEndMillis() <= state.latestEndMillis(now())
                && !slice.passed()
                && state.outbox().queue().size() < queuedMax) evaluateNextWindow();
    }

    private void evaluateNextWindow()
            throws InterruptedException, NoQuerySlotException, SupersededException {
        long end = state.nextEndMillis();
        long latest = state.latestEndMillis(now());
        if (end >= latest) catchUp = services.after(CATCH_UP_TIMEOUT);
        List<Alert> matches;
        try {
            matches = query(end);
        } catch (RuntimeException failure) {
            if (end >= latest || state.failure() == null) throw failure;
            // A window that keeps failing while the newest one succeeds must not block the rule.
            var _ = query(latest);
            try {
                matches = query(end);
            } catch (RuntimeException again) {
                if (isTemporary(again)) throw again;
                commitSkip(state.skipped(end, reason(again), context()));
                return;
            }
        }
        services.meters().evaluations.increment();
        commit(state.evaluated(matches, catchUp.passed(), context()));
    }

    private static boolean isTemporary(RuntimeException failure) {
        return failure instanceof QueryException failed
                && (failed.code() == QueryException.Code.SHARDS_UNAVAILABLE
                        || failed.code() == QueryException.Code.TOO_MANY_REQUESTS);
    }

    private List<Alert> query(long endMillis)
            throws InterruptedException, NoQuerySlotException, SupersededException {
        requireLeadership();
        return services.query().matches(state.rule(), endMillis, state.alerts());
    }

    private void commitSkip(RuleState next) throws SupersededException {
        long windows = (next.cursorMillis() - state.cursorMillis()) / state.rule().intervalMillis();
        commit(next);
        if (windows <= 0) return;
        services.meters().skippedWindows.increment((double) windows);
        log.atWarn()
                .addKeyValue("rule", name)
                .addKeyValue("windows", windows)
                .log("alert rule skipped windows");
    }

    private void recordFailure(AlertRule rule, String reason, @Nullable RuntimeException bug)
            throws SupersededException {
        services.meters().failures.increment();
        if (state.failure() == null) {
            var event = bug == null ? log.atWarn() : log.atError().setCause(bug);
            event.addKeyValue("rule", name).addKeyValue("reason", reason).log("alert rule failed");
        }
        commitOrKeepInMemory(state.failed(rule, reason, context()));
    }

    private static boolean isExpected(RuntimeException failure) {
        return failure instanceof QueryException || failure instanceof LynseException;
    }

    private static String reason(RuntimeException failure) {
        return isExpected(failure)
                ? String.valueOf(failure.getMessage())
                : "internal error; see the leader's log";
    }

    private void pause(long millis) {
        nextAttempt = services.after(Duration.ofMillis(Math.min(millis, WAIT_MILLIS_MAX)));
        catchUp = services.after(CATCH_UP_TIMEOUT);
    }

    private void deliver() throws InterruptedException, SupersededException {
        for (RuleSender sender : senders) {
            requireLeadership();
            adopt(state.withOutbox(sender.deliver(state, context())));
        }
        commitOrKeepInMemory(state.withoutExpiredNotifications(context()));
    }

    private void commitOrKeepInMemory(RuleState next) throws SupersededException {
        adopt(next);
        try {
            if (loaded) commit(next);
        } catch (LynseException unavailable) {
            log.atDebug()
                    .addKeyValue("rule", name)
                    .addKeyValue("reason", unavailable.getMessage())
                    .log("alert state not stored; the next step retries");
        }
    }

    private void commit(RuleState next) throws SupersededException {
        if (next.supersedes(stored)) {
            // Other rules must not claim the same room during the write.
            size = StateSize.of(next);
            requireLeadership();
            if (!services.store().replaceState(name, stored, next, Deadline.after(STORE_TIMEOUT)))
                throw new SupersededException();
            stored = next.finished() ? RuleState.EMPTY : next;
        }
        adopt(next);
    }

    private void adopt(RuleState next) {
        long dropped = next.outbox().dropped() - state.outbox().dropped();
        state = next;
        size = StateSize.of(next);
        if (dropped <= 0) return;
        services.meters().dropped.increment((double) dropped);
        log.atError()
                .addKeyValue("rule", name)
                .addKeyValue("notifications", dropped)
                .log("undelivered alert notifications dropped");
    }

    /** An interrupted query is not a failure of the rule. */
    private void requireLeadership() throws SupersededException {
        if (Thread.currentThread().isInterrupted() || !services.leader().getAsBoolean())
            throw new SupersededException();
    }

    private RuleState.Context context() {
        return new RuleState.Context(
                now(),
                services.destinations().stream().map(Destination::kind).collect(Collectors.toSet()),
                StateSize.allowance(size, services.totalSize().get()));
    }

    private long now() {
        return services.time().get().millis();
    }
}
