package io.lynse.maintenance.retention;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.maintenance.retention.ExpiryPreview.ExpiringEvents;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Drops a stream with one log entry in each shard group. The groups are independent, so a failure
 * can leave the stream in some of them, and the caller must then repeat the drop. Thread-safe.
 */
public final class StreamDrops {
    /** Covers a failover. */
    private static final Duration GROUP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /** A standalone node or a cluster. Failures are thrown as LynseException. */
    public interface Target {
        List<QueryShard> shards();

        /** Throws unless every member supports the entry. */
        void requireDropSupport(Deadline deadline);

        /** Appends a {@code DropStream} entry, and waits until it is applied. */
        void drop(QueryShard shard, String stream, Deadline deadline);
    }

    /**
     * The size of a stream before its drop.
     *
     * @param unavailableGroups the shard groups that are not counted
     */
    public record StreamSize(long events, long storedBytes, List<String> unavailableGroups) {}

    private final Target target;

    public StreamDrops(Target target) {
        this.target = target;
    }

    /**
     * Counts the events that a drop would delete. A group that cannot be read is not an error,
     * because it may have a full disk, which the drop frees.
     *
     * @throws LynseException NotFound if every group has reported that it lacks the stream
     */
    public StreamSize measure(String stream, Deadline deadline) {
        ExpiryPreview all = ExpiryPreview.read(target::shards, Long.MAX_VALUE, deadline);
        if (!all.streams().containsKey(stream) && all.unavailableGroups().isEmpty())
            throw new LynseException(new LynseError.NotFound("index", stream));
        ExpiringEvents size = all.streams().getOrDefault(stream, new ExpiringEvents(0, 0));
        return new StreamSize(size.events(), size.storedBytes(), all.unavailableGroups());
    }

    /**
     * Drops the stream in all groups.
     *
     * @throws LynseException Unavailable, with the groups that have not confirmed the drop
     */
    public void drop(String stream, Deadline deadline) {
        target.requireDropSupport(deadline);
        var drops = new LinkedHashMap<String, Future<?>>();
        QueryShard.inRounds(
                target::shards,
                round -> {
                    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                        for (QueryShard shard : round)
                            drops.put(
                                    shard.name(),
                                    threads.submit(() ->
                                            target.drop(
                                                    shard,
                                                    stream,
                                                    deadline.atMost(GROUP_TIMEOUT))));
                    }
                });
        var failures = new ArrayList<String>();
        drops.forEach((group, drop) -> {
            if (drop.state() == Future.State.SUCCESS) return;
            if (!(drop.exceptionNow() instanceof LynseException failed))
                throw new IllegalStateException("the drop failed in " + group, drop.exceptionNow());
            failures.add(group + " (" + failed.error().message() + ")");
        });
        if (failures.isEmpty()) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        "the index %s was dropped in %d of %d shard groups; repeat the request when these groups are available: %s. That also deletes the events that arrive until then"
                                .formatted(
                                        stream,
                                        drops.size() - failures.size(),
                                        drops.size(),
                                        String.join(", ", failures)),
                        RETRY_AFTER,
                        ReasonCode.INCOMPLETE_DELETION));
    }
}
