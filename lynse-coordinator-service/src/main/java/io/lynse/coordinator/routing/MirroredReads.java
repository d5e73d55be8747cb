package io.lynse.coordinator.routing;

import io.lynse.coordinator.shardclient.GroupFence;
import io.lynse.coordinator.shardclient.InFlightCalls.Needs;
import io.lynse.coordinator.shardclient.ReadFence;
import io.lynse.coordinator.shardclient.ReadFence.ReadConsistency;
import io.lynse.error.LynseException;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.cluster.ShardGroupId;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Keeps replicas warm by occasionally repeating a read on one replica of each group, in the
 * background. MongoDB has the same feature under the same name. Without it, a newly promoted
 * replica would load its indexes and JIT-compile its code while all clients wait.
 *
 * <p>One read runs at a time, followed by a long pause, so the cost to a replica does not depend on
 * the load. Each group has its own pause, which ends when the group changes. One slow, cold replica
 * therefore cannot keep another one cold. Thread-safe.
 */
final class MirroredReads {

    /** Slower reads are not mirrored, because the cluster is busy or cold. */
    private static final Duration MIRRORED_DURATION_MAX = Duration.ofMillis(100);

    private static final Duration PAUSE_MIN = Duration.ofMillis(200);

    /**
     * Caps the pause, because a cold replica's first read takes seconds and it needs several to
     * warm up.
     */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(20);

    /** The pause as a multiple of the mirrored read's duration. */
    private static final int PAUSE_FACTOR = 39;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    /**
     * A group's current pause.
     *
     * @param version the group's version at the time of the mirrored read
     */
    private record Pause(long version, long endsNanos) {}

    private final NodeCaller caller;
    private final Executor threads;
    private final LongSupplier nanos;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Map<ShardGroupId, Pause> pauses = new ConcurrentHashMap<>();

    /**
     * Creates the sampler.
     *
     * @param nanos a monotonic clock such as {@link System#nanoTime}
     */
    MirroredReads(NodeCaller caller, Executor threads, LongSupplier nanos) {
        this.caller = caller;
        this.threads = threads;
        this.nanos = nanos;
    }

    /**
     * Mirrors the read in the background if one is due.
     *
     * @param elapsed the duration of the original read
     */
    void offer(List<ShardGroupId> groups, Duration elapsed, GroupReads.Attempt<?> read) {
        if (elapsed.compareTo(MIRRORED_DURATION_MAX) > 0
                || groups.stream().noneMatch(this::isDue)
                || !running.compareAndSet(false, true)) {
            return;
        }
        try {
            threads.execute(
                    () -> {
                        try {
                            for (ShardGroupId group : groups) {
                                if (isDue(group)) mirror(caller.image().group(group), read);
                            }
                        } finally {
                            running.set(false);
                        }
                    });
        } catch (RejectedExecutionException closing) {
            // The coordinator is shutting down.
        }
    }

    private boolean isDue(ShardGroupId group) {
        Pause pause = pauses.get(group);
        return pause == null
                || nanos.getAsLong() - pause.endsNanos() >= 0
                || pause.version() != caller.image().group(group).version();
    }

    private void mirror(ShardGroupImage group, GroupReads.Attempt<?> read) {
        long start = nanos.getAsLong();
        try {
            readFromReplica(group, read);
        } finally {
            long now = nanos.getAsLong();
            pauses.put(
                    group.id(),
                    new Pause(
                            group.version(),
                            now
                                    + Math.clamp(
                                            PAUSE_FACTOR * (now - start),
                                            PAUSE_MIN.toNanos(),
                                            PAUSE_MAX.toNanos())));
        }
    }

    private void readFromReplica(ShardGroupImage group, GroupReads.Attempt<?> read) {
        ShardGroupId id = group.id();
        List<MemberImage> replicas =
                group.activeMembers().stream()
                        .filter(
                                member ->
                                        !member.equals(group.primary())
                                                && member.bound()
                                                && !caller.failureReports()
                                                        .isUnresponsive(member.uri()))
                        .toList();
        if (replicas.isEmpty()) return;
        MemberImage replica = replicas.get(ThreadLocalRandom.current().nextInt(replicas.size()));
        // Unconfirmed, so the primary is not involved.
        var fence = new ReadFence(id, group.epoch(), ReadConsistency.UNCONFIRMED);
        try {
            caller.call(
                    new GroupFence(id, group.epoch()),
                    replica.uri(),
                    Needs.ANY_MEMBER,
                    node -> read.run(node, fence, Deadline.after(READ_TIMEOUT)));
        } catch (LynseException ignored) {
            // Ignore the failure. The client already has its result.
        }
    }
}
