package io.lynse.alerts;

import io.lynse.backend.health.HealthReport;
import io.lynse.config.settings.AlertSettings;
import io.lynse.maintenance.retention.AgreedTime;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.task.PeriodicTask;
import io.micrometer.core.instrument.MeterRegistry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Runs the alert rules while this process is the leader. Each rule steps on its own virtual thread,
 * so a slow query or delivery does not stop the others. A standby only reads the rules and the
 * leader's health summary.
 */
public final class AlertLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AlertLoop.class);
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);
    private static final int TICKS_PER_REFRESH = 5;
    private static final int QUERIES_MAX = 4;

    /** What this process does about alert rules at the moment. */
    public enum Role {
        /** The lease holder, or a standalone node. */
        LEADER,
        STANDBY,
        /**
         * The process has no rules to read, such as a cluster member, or any process during a
         * restore.
         */
        NONE
    }

    /** Reports the role of this process without blocking. */
    public interface RoleSource {
        Role role();

        /**
         * Returns whether the store is idle, so that a process without rules need not read it. A
         * write or a change of the leader must make the result false within about a second, and for
         * longer than the five seconds between two refreshes.
         */
        default boolean isStoreIdle() {
            return false;
        }
    }

    /** Lists an evaluation among the running queries, so that an operator can see and cancel it. */
    public interface QueryTracker {
        List<Alert> track(AlertRule rule, Function<QueryControl, List<Alert>> evaluation);
    }

    private final AlertStore store;
    private final DistributedQueries queries;
    private final QueryTracker tracker;
    private final RoleSource roles;
    private final List<HttpDestination> destinations;
    private final RuleRunner.Services services;
    private final Semaphore querySlots = new Semaphore(QUERIES_MAX, true);
    private final Map<String, RuleRunner> runners = new ConcurrentHashMap<>();

    private final PeriodicTask task = new PeriodicTask("lynse-alerts", TICK, this::tick);
    private volatile Map<String, SavedRule> rules = Map.of();
    private volatile AlertHealth health = AlertHealth.HEALTHY;
    private volatile boolean storeFails;

    // Only the task's thread uses these fields.
    private long ticks;
    private boolean isCurrent; // whether the last access to the store was a successful refresh

    public AlertLoop(
            AlertStore store,
            DistributedQueries queries,
            QueryTracker tracker,
            RoleSource roles,
            Supplier<AgreedTime> time,
            AlertSettings settings,
            MeterRegistry registry) {
        this.store = store;
        this.queries = queries;
        this.tracker = tracker;
        this.roles = roles;
        this.destinations = HttpDestination.of(settings);
        var meters = new AlertMeters(registry);
        this.services =
                new RuleRunner.Services(
                        store,
                        this::query,
                        destinations,
                        () -> !task.isClosed() && roles.role() == Role.LEADER,
                        meters,
                        this::totalSize,
                        time,
                        System::nanoTime);
        meters.gauge("rules", () -> sum(state -> state.saved() == null ? 0 : 1));
        meters.gauge("rules.failing", this::failingRules);
        meters.gauge("firing", () -> sum(state -> state.firing().size()));
        meters.gauge("notifications.queued", () -> sum(state -> state.outbox().queue().size()));
    }

    public void start() {
        task.start();
    }

    void tick() {
        boolean refreshes = ticks++ % TICKS_PER_REFRESH == 0;
        Role role = roles.role();
        if (role != Role.LEADER) runners.clear();
        if (role == Role.NONE) {
            isCurrent = false;
            health = AlertHealth.HEALTHY;
            storeFails = false;
        } else if (role == Role.LEADER) {
            var errors = new TreeMap<String, String>();
            runners.values().forEach(runner -> runner.reportErrors(errors));
            health = new AlertHealth(failingRules(), errors);
            synchronize(role, refreshes);
            rules.forEach((name, saved) -> {
                if (saved.rule().enabled()) addRunner(name);
            });

        } else if (refreshes) {
            synchronize(role, true);
        }
        var steps = new HashMap<String, Runnable>();
        runners.forEach((name, runner) -> steps.put(name, () -> step(name, runner)));
        task.startSubtasks(steps);
    }

    /** After a failure, the known rules keep running, so that they report the outage. */
    private void synchronize(Role role, boolean refreshes) {
        boolean hasNoWork =
                rules.isEmpty() && runners.isEmpty() && health.equals(AlertHealth.HEALTHY);
        if (isCurrent && hasNoWork && roles.isStoreIdle()) return;
        isCurrent = false;
        Deadline deadline = Deadline.after(STORE_TIMEOUT);
        try {
            rules = store.rules(deadline);
            if (!refreshes) return;
            if (role == Role.LEADER) {
                // The state of a deleted rule can still have alerts to resolve.
                store.namesWithState(deadline).forEach(this::addRunner);
                store.publish(health, deadline);
            } else {
                health = store.health(deadline);
            }
            storeFails = false;
            isCurrent = true;
        } catch (RuntimeException failed) {
            if (task.isClosed() || storeFails || (rules.isEmpty() && destinations.isEmpty()))
                return;
            storeFails = true;
            log.atWarn()
                    .addKeyValue("reason", failed.getMessage())
                    .log("the storage of alert rules is unavailable");
        }
    }

    private void addRunner(String name) {
        runners.computeIfAbsent(name, _ -> new RuleRunner(name, services));
    }

    private void step(String name, RuleRunner runner) {
        try {
            if (!runner.step(rules.get(name))) runners.remove(name, runner);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Rules have their own slots, so that dashboards and rules cannot lock each other out. */
    private List<Alert> query(AlertRule rule, long endMillis, List<Alert> active)
            throws InterruptedException, RuleRunner.NoQuerySlotException {
        if (!querySlots.tryAcquire(QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
            throw new RuleRunner.NoQuerySlotException();
        try {
            RuleQuery query = compile(rule);
            return tracker.track(
                    rule,
                    control ->
                            query.matches(
                                    endMillis,
                                    active,
                                    Deadline.after(QUERY_TIMEOUT).controlledBy(control)));
        } finally {
            querySlots.release();
        }
    }

    /** Throws QueryException or LynseException if the query is invalid or does not fit the rule. */
    public RuleQuery compile(AlertRule rule) {
        return RuleQuery.of(rule, queries);
    }

    private StateSize totalSize() {
        return runners.values().stream()
                .map(RuleRunner::size)
                .reduce(StateSize.ZERO, StateSize::plus);
    }

    private long failingRules() {
        return sum(state -> state.failure() == null ? 0 : 1);
    }

    private long sum(ToLongFunction<RuleState> value) {
        return runners.values().stream().map(RuleRunner::state).mapToLong(value).sum();
    }

    /** Returns the current status on the leader, and otherwise the stored one. */
    public RuleStatus status(SavedRule saved, Deadline deadline) {
        String name = saved.rule().name();
        RuleRunner runner = runners.get(name);
        RuleState state = runner == null ? RuleState.EMPTY : runner.state();
        return RuleStatus.of(saved, state.finished() ? store.state(name, deadline) : state);
    }

    /** Returns the time by which the rules run, in Unix time. */
    public long nowMillis() {
        return services.time().get().millis();
    }

    /** Returns the names of the configured destinations. */
    public List<String> destinations() {
        return destinations.stream().map(each -> each.kind().toString()).toList();
    }

    /** Returns why deliveries to a destination fail, or null if they do not. */
    public @Nullable String deliveryError(String destination) {
        return health.deliveryErrors().get(destination);
    }

    /** Adds the problems of rules and deliveries, without contacting a peer. */
    public HealthReport addProblems(HealthReport report) {
        var problems = new ArrayList<>(health.problems());
        if (storeFails)
            problems.add(AlertHealth.ruleProblem("The storage of alert rules is unavailable"));
        problems.addAll(0, report.problems());
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }

    @Override
    public void close() {
        task.close();
        destinations.forEach(HttpDestination::close);
    }
}
