package io.lynse.http.logs;

import io.lynse.error.LynseError;
import io.lynse.http.codec.IncompleteRequestException;
import io.lynse.http.error.CancelledQueries;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.running.FairSlots;
import io.lynse.http.running.RunningQuery;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.QueryBudget;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Limits the number and the duration of the log queries of one process, and records their metrics.
 * API keys share the slots as {@link FairSlots} describes.
 */
public final class QueryGate {

    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(5);
    static final int QUEUED_MAX = 256;
    private static final Duration[] BUCKETS =
            LongStream.of(5, 25, 100, 250, 1_000, 2_500, 10_000, 30_000, 120_000)
                    .mapToObj(Duration::ofMillis)
                    .toArray(Duration[]::new);

    /** The values of the {@code outcome} label. */
    private enum Ending {
        OK,
        PARTIAL,
        INVALID,
        MEMORY_EXCEEDED,
        REJECTED,
        UNAVAILABLE,
        TIMEOUT,
        DISCONNECTED,
        CANCELLED,
        ERROR
    }

    private final int concurrentMax;
    private final Duration timeout;
    private final LongSupplier clock;
    private final FairSlots slots;
    private final FairSlots queueSlots;
    private final Map<Ending, Counter> endings = new EnumMap<>(Ending.class);
    private final Timer duration;
    private final Counter scanned;

    QueryGate(int concurrentMax, Duration requestTimeout, MeterRegistry registry) {
        this(concurrentMax, requestTimeout, registry, System::nanoTime);
    }

    QueryGate(
            int concurrentMax,
            Duration requestTimeout,
            MeterRegistry registry,
            LongSupplier clock) {
        this.clock = clock;
        this.concurrentMax = concurrentMax;
        timeout = requestTimeout.compareTo(TIMEOUT_MAX) < 0 ? requestTimeout : TIMEOUT_MAX;
        slots = new FairSlots(concurrentMax);
        queueSlots = new FairSlots(Math.ceilDiv(concurrentMax, 2));
        for (Ending ending : Ending.values()) {
            endings.put(
                    ending,
                    Counter.builder("lynse.query.requests")
                            .tag("outcome", ending.name().toLowerCase(Locale.ROOT))
                            .register(registry));
        }
        duration =
                Timer.builder("lynse.query.duration")
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
        scanned = Counter.builder("lynse.query.scanned.events").register(registry);
        Gauge.builder("lynse.query.active", this::active).register(registry);
        Gauge.builder("lynse.query.active.max", () -> concurrentMax).register(registry);
    }

    int active() {
        return slots.held();
    }

    /** Returns the deadline of the current query, if it starts now. */
    public Deadline deadline() {
        return Deadline.after(timeout, clock).controlledBy(RunningQuery.currentControl());
    }

    /** Runs a query, or throws TOO_MANY_REQUESTS without waiting. */
    public <T> T run(Function<Deadline, T> query) {
        RunningQuery running = RunningQuery.current();
        if (!slots.tryAcquire(running.key()))
            throw reject(
                    "this node is already running its maximum of " + concurrentMax + " queries");
        return runAdmitted(running, query, deadline());
    }

    /** Runs a query that changes data. It continues if its client disconnects. */
    <T> T runWrite(Function<Deadline, T> query) {
        RunningQuery running = RunningQuery.current();
        running.ignoreDisconnect();
        try {
            return run(query);
        } catch (QueryException failure) {
            LynseError reason = running.control().reason();
            if (reason == null) throw failure;
            // The failure says what has already changed.
            HttpRejection cancelled = CancelledQueries.errorFor(reason);
            throw new HttpRejection(
                    cancelled.status(),
                    cancelled.code(),
                    cancelled.reason() + " " + failure.getMessage(),
                    /* retryAfter= */ null);
        }
    }

    /**
     * Runs a query after a wait in a bounded queue, at most until its deadline. A dashboard sends
     * the queries of all its panels at once, and does not retry. Such queries take at most half of
     * the slots, so that a dashboard does not make {@link #run} fail.
     */
    public <T> T runQueued(Function<Deadline, T> query) {
        RunningQuery running = RunningQuery.current();
        Deadline deadline = deadline();
        acquire(queueSlots, running, deadline);
        try {
            acquire(slots, running, deadline);
            return runAdmitted(running, query, deadline);
        } finally {
            queueSlots.release(running.key());
        }
    }

    /** Records the scanned events of a query whose result is not a {@link QueryOutcome}. */
    public void countScanned(long events) {
        scanned.increment((double) events);
    }

    private void acquire(FairSlots from, RunningQuery running, Deadline deadline) {
        running.setWaiting(true);
        FairSlots.Admission admission = from.acquire(running.key(), QUEUED_MAX, deadline);
        running.setWaiting(false);
        if (admission == FairSlots.Admission.ADMITTED) return;
        if (admission == FairSlots.Admission.QUEUE_FULL)
            throw reject("this node already has " + QUEUED_MAX + " waiting queries of this key");
        if (!running.control().isCancelled())
            throw reject("the query timed out in this node's queue");
        count(cancellation(running));
        throw QueryBudget.cancelled();
    }

    private QueryException reject(String reason) {
        count(Ending.REJECTED);
        return new QueryException(
                QueryException.Code.TOO_MANY_REQUESTS,
                reason,
                "Retry later, or raise query.max_concurrent (--query-max-concurrent).");
    }

    private <T> T runAdmitted(
            RunningQuery running, Function<Deadline, T> query, Deadline deadline) {
        long start = System.nanoTime();
        try {
            T result = query.apply(deadline);
            boolean partial = false;
            if (result instanceof QueryOutcome outcome) {
                countScanned(outcome.scanned());
                partial = outcome.isPartial();
            }
            count(partial ? Ending.PARTIAL : Ending.OK);
            return result;
        } catch (RuntimeException failure) {
            running.markFailed();
            count(running.control().isCancelled() ? cancellation(running) : ending(failure));
            throw failure;
        } finally {
            slots.release(running.key());
            duration.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        }
    }

    private void count(Ending ending) {
        Objects.requireNonNull(endings.get(ending)).increment();
    }

    private static Ending cancellation(RunningQuery running) {
        if (running.control().reason() instanceof LynseError.Overloaded) return Ending.REJECTED;
        return running.wasAbandoned() ? Ending.DISCONNECTED : Ending.CANCELLED;
    }

    private static Ending ending(RuntimeException failure) {
        return switch (failure) {
            case QueryException failed ->
                    switch (failed.code()) {
                        case INVALID_QUERY, QUERY_TOO_LARGE, UNSUPPORTED_COMMAND -> Ending.INVALID;
                        case QUERY_MEMORY_EXCEEDED -> Ending.MEMORY_EXCEEDED;
                        case TOO_MANY_REQUESTS -> Ending.REJECTED;
                        case SHARDS_UNAVAILABLE, EMBEDDINGS_UNAVAILABLE -> Ending.UNAVAILABLE;
                        case QUERY_TIMEOUT -> Ending.TIMEOUT;
                    };
            case HttpRejection _ -> Ending.INVALID;
            case IncompleteRequestException _ -> Ending.DISCONNECTED;
            default -> Ending.ERROR;
        };
    }
}
