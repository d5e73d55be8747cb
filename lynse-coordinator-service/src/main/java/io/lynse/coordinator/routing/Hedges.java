package io.lynse.coordinator.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.coordinator.routing.ReadKind.Workload;
import io.lynse.error.LynseError;
import io.lynse.model.request.QueryControl;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Sends a late read to a second member, and cancels the call that loses (Dean and Barroso, "The
 * Tail at Scale").
 *
 * <p>The first call runs on the caller's thread, and one thread looks for late calls periodically.
 * A punctual read therefore costs neither a timer nor a thread hand-off. A read returns only after
 * both calls have ended, so neither can use the request's memory after it is freed. Thread-safe.
 */
final class Hedges {
    private static final long CHECK_INTERVAL_NANOS = Duration.ofMillis(5).toNanos();
    private static final LynseError LOST =
            new LynseError.DeadlineExceeded("another member answered first");

    private final LongSupplier nanos;
    private final ReadCounts counts;
    private final Map<Workload, HedgeBudget> budgets = new EnumMap<>(Workload.class);
    private final Set<Race<?>> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean checking = new AtomicBoolean();

    Hedges(LongSupplier nanos, ReadCounts counts) {
        this.nanos = nanos;
        this.counts = counts;
        for (Workload workload : Workload.values()) budgets.put(workload, new HedgeBudget());
    }

    /**
     * Runs the first call, and also the second one if the first is late. Each call must end soon
     * after the control that it receives is cancelled.
     *
     * @param query cancels both calls
     * @return the first call's outcome, unless only the second call has succeeded
     */
    <T> ReadOutcome<T> run(
            Workload workload,
            long delayNanos,
            QueryControl query,
            Function<QueryControl, ReadOutcome<T>> first,
            Function<QueryControl, ReadOutcome<T>> second) {
        HedgeBudget budget = Objects.requireNonNull(budgets.get(workload));
        budget.onRead();
        var race = new Race<>(budget, delayNanos, second);
        try (var _ = query.onCancel(race::cancelBoth)) {
            waiting.add(race);
            startChecking();
            ReadOutcome<T> outcome = null;
            try {
                outcome = first.apply(race.firstControl);
            } finally {
                // After a failure, the second call may still succeed.
                if (!(outcome instanceof ReadOutcome.Failed)) race.secondControl.cancel(LOST);
                race.awaitSecond();
            }
            return outcome instanceof ReadOutcome.Failed ? race.success().orElse(outcome) : outcome;
        }
    }

    private void startChecking() {
        if (!checking.get() && checking.compareAndSet(false, true))
            Thread.ofVirtual().name("read-hedges").start(this::checkWhileReadsWait);
    }

    private void checkWhileReadsWait() {
        do {
            LockSupport.parkNanos(CHECK_INTERVAL_NANOS);
            long now = nanos.getAsLong();
            for (Race<?> race : waiting) race.startIfLate(now);
        } while (!waiting.isEmpty());
        checking.set(false);
        if (!waiting.isEmpty()) startChecking();
    }

    private final class Race<T> {
        private final HedgeBudget budget;
        private final long delayNanos;
        private final long startNanos = nanos.getAsLong();
        private final Function<QueryControl, ReadOutcome<T>> second;
        private final QueryControl firstControl = new QueryControl();
        private final QueryControl secondControl = new QueryControl();

        @GuardedBy("this")
        private @Nullable CompletableFuture<ReadOutcome<T>> hedge;

        Race(HedgeBudget budget, long delayNanos, Function<QueryControl, ReadOutcome<T>> second) {
            this.budget = budget;
            this.delayNanos = delayNanos;
            this.second = second;
        }

        void cancelBoth() {
            firstControl.cancel(LOST);
            secondControl.cancel(LOST);
        }

        void startIfLate(long now) {
            if (now - startNanos < delayNanos) return;
            synchronized (this) {
                if (!waiting.contains(this) || !budget.tryAcquire()) return;
                waiting.remove(this);
                counts.hedged();
                hedge = CompletableFuture.supplyAsync(this::runSecond, Thread::startVirtualThread);
            }
        }

        private ReadOutcome<T> runSecond() {
            long begun = nanos.getAsLong();
            try {
                ReadOutcome<T> outcome = second.apply(secondControl);
                if (outcome instanceof ReadOutcome.Succeeded) firstControl.cancel(LOST);
                return outcome;
            } finally {
                budget.onHedgeEnded(nanos.getAsLong() - begun, delayNanos);
            }
        }

        /** Prevents the second call, or waits until it has ended. */
        void awaitSecond() {
            CompletableFuture<?> started;
            synchronized (this) {
                waiting.remove(this);
                started = hedge;
            }
            if (started != null) started.handle((_, _) -> true).join();
        }

        /** Returns the result of the second call, and rethrows an unexpected exception of it. */
        synchronized Optional<ReadOutcome<T>> success() {
            if (hedge == null) return Optional.empty();
            if (hedge.isCompletedExceptionally()
                    && hedge.exceptionNow() instanceof RuntimeException unexpected) {
                throw unexpected;
            }
            return Optional.of(hedge.join()).filter(ReadOutcome.Succeeded.class::isInstance);
        }
    }
}
