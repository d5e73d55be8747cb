package io.lynse.http.running;

import io.lynse.error.LynseError;
import io.lynse.http.auth.KeyQuota;
import io.lynse.http.auth.KeyUsage;
import io.lynse.http.auth.Revocation;
import io.lynse.http.auth.UsageRegistry;
import io.lynse.model.request.QueryControl;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The queries of every API that this process coordinates. The registry enforces the quota of
 * concurrent queries, and cancels a query for an operator, when its key is revoked, or when its
 * client has disconnected. Thread-safe.
 */
public final class QueryRegistry implements AutoCloseable {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final Duration IDLE_PAUSE = Duration.ofDays(1);

    /** With fewer, each of a series of short queries would wake the monitor. */
    private static final int EMPTY_CHECKS_BEFORE_IDLE = 2;

    private static final LynseError CANCELLED =
            new LynseError.DeadlineExceeded("An operator cancelled the query.");
    private static final LynseError CANCELLED_BY_OWNER =
            new LynseError.DeadlineExceeded("A user of the same API key cancelled the query.");

    private final Set<RunningQuery> running = ConcurrentHashMap.newKeySet();
    private final UsageRegistry usageByKey;
    private final AtomicInteger emptyChecks = new AtomicInteger();
    private final PeriodicTask monitor =
            new PeriodicTask("lynse-query-monitor", this::nextPause, this::checkQueries);

    QueryRegistry(UsageRegistry usageByKey) {
        this.usageByKey = usageByKey;
    }

    public void start() {
        monitor.start();
    }

    /**
     * Registers a query until it is {@linkplain RunningQuery#release released}.
     *
     * @throws io.lynse.http.error.HttpRejection with status 429 if the key is at its quota
     */
    RunningQuery register(
            String key,
            @Nullable String subject,
            KeyQuota quota,
            Revocation revocation,
            String address,
            String route,
            BooleanSupplier clientLeft) {
        KeyUsage usage = usageByKey.of(key);
        usage.beginQuery(quota);
        var query =
                new RunningQuery(
                        key,
                        subject,
                        revocation,
                        address,
                        route,
                        clientLeft,
                        ended -> {
                            running.remove(ended);
                            usage.endQuery();
                        });
        running.add(query);
        if (emptyChecks.getAndSet(0) >= EMPTY_CHECKS_BEFORE_IDLE) monitor.wake();
        return query;
    }

    /**
     * Runs a query that no client has sent, and lists it meanwhile.
     *
     * @param owner takes the place of the API key's name
     * @param origin takes the place of the route
     */
    public <T> T runBackground(
            String owner, String origin, String text, Function<QueryControl, T> work) {
        RunningQuery query =
                register(owner, null, KeyQuota.NONE, Revocation.NEVER, "", origin, () -> false);
        try {
            return ScopedValue.where(RunningQuery.CURRENT, query)
                    .call(() -> {
                        RunningQuery.describe(QueryDetails.ofText(text));
                        return work.apply(query.control());
                    });
        } finally {
            query.release();
        }
    }

    List<RunningQuery> queries() {
        return List.copyOf(running);
    }

    /** Cancels a query, and returns whether the viewer sees it here. Does not wait for its end. */
    boolean cancel(String id, Viewer viewer) {
        for (RunningQuery query : running) {
            if (!query.id().equals(id) || !viewer.sees(query.key(), query.subject())) continue;
            query.control().cancel(viewer.isOperator() ? CANCELLED : CANCELLED_BY_OWNER);
            return true;
        }
        return false;
    }

    private Duration nextPause() {
        boolean idle =
                running.isEmpty() && emptyChecks.incrementAndGet() >= EMPTY_CHECKS_BEFORE_IDLE;
        return idle ? IDLE_PAUSE : CHECK_INTERVAL;
    }

    private void checkQueries() {
        for (RunningQuery query : running) {
            query.cancelIfRevoked();
            // Short queries are skipped, because this check is a system call.
            if (query.age().compareTo(CHECK_INTERVAL) >= 0) query.cancelIfClientLeft();
        }
    }

    @Override
    public void close() {
        monitor.close();
    }
}
