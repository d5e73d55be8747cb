package io.lynse.coordinator.routing;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.ShardGroupId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Logs the failed attempts that delayed a slow request, which are otherwise not recorded anywhere.
 * Logging is rate-limited per group, because an outage delays many requests at once. Thread-safe.
 */
final class SlowRequestLog {

    private static final Logger log = LoggerFactory.getLogger(SlowRequestLog.class);
    private static final Duration SLOW_THRESHOLD = Duration.ofSeconds(3);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
    private static final int REASONS_MAX = 10;

    private final LongSupplier nanos;
    private final Map<ShardGroupId, Long> lastLoggedAtNanos = new ConcurrentHashMap<>();

    /**
     * Creates the log.
     *
     * @param nanos a monotonic clock such as {@link System#nanoTime}
     */
    SlowRequestLog(LongSupplier nanos) {
        this.nanos = nanos;
    }

    Request begin(ShardGroupId group) {
        return new Request(group);
    }

    /** The attempts of one request to one group. Not thread-safe. */
    final class Request implements AutoCloseable {

        private final ShardGroupId group;
        private final long startNanos = nanos.getAsLong();
        private final Map<String, Integer> reasons = new LinkedHashMap<>();
        private Duration waited = Duration.ZERO;

        private Request(ShardGroupId group) {
            this.group = group;
        }

        /** Records a failed attempt. */
        void recordFailure(LynseError failure) {
            waited = Duration.ofNanos(nanos.getAsLong() - startNanos);
            if (reasons.size() < REASONS_MAX || reasons.containsKey(failure.message())) {
                reasons.merge(failure.message(), 1, Integer::sum);
            }
        }

        /**
         * Logs the request if it was slow, whatever its outcome. Only the time until the last
         * failed attempt counts.
         */
        @Override
        public void close() {
            if (waited.compareTo(SLOW_THRESHOLD) < 0 || !tryAcquireLogSlot(group)) return;
            log.atWarn()
                    .addKeyValue("group", group)
                    .addKeyValue("millis", waited.toMillis())
                    .addKeyValue("attempts_in_vain", reasons)
                    .log("request was delayed by retries to its shard group");
        }
    }

    private boolean tryAcquireLogSlot(ShardGroupId group) {
        long now = nanos.getAsLong();
        Long before = lastLoggedAtNanos.putIfAbsent(group, now);
        return before == null
                || now - before >= LOG_INTERVAL.toNanos()
                        && lastLoggedAtNanos.replace(group, before, now);
    }
}
