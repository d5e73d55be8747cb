package io.lynse.maintenance.retention;

import io.lynse.backend.status.StreamSizes;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.StreamSummary;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Drops expired blocks while there are no retention rules. It reads each shard group periodically,
 * and appends an entry only to a group that has an expired block. Groups are checked independently,
 * so an unavailable one delays no other.
 *
 * <p>Streams that a full disk has suspended reject reads, and only expiry can free their space. A
 * group that cannot be read therefore also gets the entry, at a limited rate.
 */
public final class RetentionLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RetentionLoop.class);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration UNCHECKED_INTERVAL = Duration.ofSeconds(30);
    // Short, because suspended streams fail the entry, and each retry of it uses disk space.
    private static final Duration UNCHECKED_TIMEOUT = Duration.ofSeconds(3);

    /** The shard groups whose blocks expire. */
    public interface Target {
        /** Returns the groups that this process must check now. A standby coordinator has none. */
        List<QueryShard> shardsToExpire();

        /** Appends an {@code ExpireBlocks} entry, and waits until it is applied. */
        void expire(QueryShard shard, long arrivedBeforeMillis, Deadline deadline);
    }

    private final Target target;
    private final StreamSizes sizes;
    private final Supplier<Duration> retention;
    private final LongSupplier cutoff;
    private final LongSupplier monotonicMillis;

    private final Map<String, Long> lastUncheckedMillis = new ConcurrentHashMap<>();
    private final PeriodicTask task =
            new PeriodicTask("lynse-retention", INTERVAL_MIN, this::startRoundIfDue);

    // After the start, only the task's thread uses these fields.
    private @Nullable Duration applied;
    private Deadline due = Deadline.after(Duration.ZERO);

    public RetentionLoop(Target target, LogSettingsService settings) {
        this(
                target,
                StreamSizes.byQuery(),
                () -> settings.current().retention(),
                settings::cutoffMillis,
                () -> System.nanoTime() / 1_000_000);
    }

    RetentionLoop(
            Target target,
            StreamSizes sizes,
            Supplier<Duration> retention,
            LongSupplier cutoff,
            LongSupplier monotonicMillis) {
        this.target = target;
        this.sizes = sizes;
        this.retention = retention;
        this.cutoff = cutoff;
        this.monotonicMillis = monotonicMillis;
    }

    public void start() {
        scheduleRound(retention.get());
        task.start();
    }

    /** Runs more often than a round is due, so that a new retention applies promptly. */
    private void startRoundIfDue() {
        Duration current = retention.get();
        if (!due.passed() && current.equals(applied)) return;

        var checks = new HashMap<String, Runnable>();
        target.shardsToExpire()
                .forEach(shard -> checks.put(shard.name(), () -> checkIfAvailable(shard)));
        task.startSubtasks(checks);
        scheduleRound(current);
    }

    private void scheduleRound(Duration current) {
        applied = current;
        due = Deadline.after(Collections.min(List.of(current.dividedBy(20), INTERVAL_MAX)));
    }

    private void checkIfAvailable(QueryShard shard) {
        try {
            check(shard);
        } catch (LynseException | QueryException unavailable) {
            // The health monitor reports unavailable groups, and the next round retries.
            log.atDebug()
                    .addKeyValue("group", shard.name())
                    .addKeyValue("reason", unavailable.getMessage())
                    .log("retention check failed");
        }
    }

    void check(QueryShard shard) {
        Deadline deadline = Deadline.after(CHECK_TIMEOUT);
        long cutoffMillis = cutoff.getAsLong();
        if (cutoffMillis == 0) return;
        List<StreamSummary> streams;
        try {
            streams = sizes.read(shard, deadline);
        } catch (LynseException | QueryException unreadable) {
            expireUnchecked(shard, cutoffMillis);
            throw unreadable;
        }
        List<String> expired =
                streams.stream()
                        .filter(stream -> stream.oldestArrivalMillis() < cutoffMillis)
                        .map(StreamSummary::name)
                        .toList();
        if (expired.isEmpty()) return;
        target.expire(shard, cutoffMillis, deadline);
        log.atInfo()
                .addKeyValue("group", shard.name())
                .addKeyValue("streams", expired.size())
                .addKeyValue("arrived_before", Instant.ofEpochMilli(cutoffMillis))
                .log("expired blocks dropped");
    }

    private void expireUnchecked(QueryShard shard, long cutoffMillis) {
        long nowMillis = monotonicMillis.getAsLong();
        Long lastMillis = lastUncheckedMillis.get(shard.name());

        if (lastMillis != null && nowMillis - lastMillis < UNCHECKED_INTERVAL.toMillis()) return;
        lastUncheckedMillis.put(shard.name(), nowMillis);
        target.expire(shard, cutoffMillis, Deadline.after(UNCHECKED_TIMEOUT));
    }

    @Override
    public void close() {
        task.close();
    }
}
