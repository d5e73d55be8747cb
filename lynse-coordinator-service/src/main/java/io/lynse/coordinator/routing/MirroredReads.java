package io.lynse.coordinator.routing;

import io.lynse.coordinator.shardclient.GroupFence;
import io.lynse.coordinator.shardclient.ReadFence;
import io.lynse.coordinator.shardclient.ReadFence.Confirmation;
import io.lynse.error.LynseException;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.ShardGroupId;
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
 * Now and then has a read answered once more, by a replica of each of its groups; nobody waits for that. Replicas are else asked for nothing, and one that takes
 * over would load its indexes and compile its code while all clients wait for it. (MongoDB's replica sets do the same, by the same name.) One at a time with a long pause
 * behind it, so that it costs a replica little, however much is asked here. Each group has its own pause, which ends when the group changes: a cold replica's slow answer
 * must not keep another one cold that has just come back. Safe for use by several threads.
 */
final class MirroredReads {

    /** What took longer is not asked twice: the cluster is busy, or cold itself. */
    private static final Duration QUICK = Duration.ofMillis(100);

    private static final Duration PAUSE_MIN = Duration.ofMillis(200);

    /** A cold replica's first answer takes seconds, and it needs several until it is warm. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(20);

    /** Times what the answer took. */
    private static final int PAUSE = 39;

    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

    /** @param version of the group when its replica was asked */
    private record Pause(long version, long endsNanos) {}

    private final Reach reach;
    private final Executor threads;
    private final LongSupplier nanos;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Map<ShardGroupId, Pause> pauses = new ConcurrentHashMap<>();

    /** @param nanos a clock like {@link System#nanoTime} */
    MirroredReads(Reach reach, Executor threads, LongSupplier nanos) {
        this.reach = reach;
        this.threads = threads;
        this.nanos = nanos;
    }

    /** @param took until the read was answered */
    void offer(List<ShardGroupId> groups, Duration took, GroupReads.Attempt<?> read) {
        if (took.compareTo(QUICK) > 0 || groups.stream().noneMatch(this::isDue) || !running.compareAndSet(false, true)) return;
        try {
            threads.execute(() -> {
                try {
                    for (ShardGroupId group : groups) if (isDue(group)) mirror(reach.image().group(group), read);
                } finally {
                    running.set(false);
                }
            });
        } catch (RejectedExecutionException closing) {
            // No replica needs to be warm for this coordinator any more.
        }
    }

    private boolean isDue(ShardGroupId group) {
        Pause pause = pauses.get(group);
        return pause == null || nanos.getAsLong() - pause.endsNanos() >= 0 || pause.version() != reach.image().group(group).version();
    }

    private void mirror(ShardGroupImage group, GroupReads.Attempt<?> read) {
        long begun = nanos.getAsLong();
        try {
            atReplica(group, read);
        } finally {
            long now = nanos.getAsLong();
            pauses.put(group.id(), new Pause(group.version(), now + Math.clamp(PAUSE * (now - begun), PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos())));
        }
    }

    private void atReplica(ShardGroupImage group, GroupReads.Attempt<?> read) {
        ShardGroupId id = group.id();
        List<MemberImage> replicas = group.activeMembers().stream()
                .filter(member -> !member.equals(group.primary()) && member.bound() && !reach.suspicions().silent(member.uri()))
                .toList();
        if (replicas.isEmpty()) return;
        MemberImage replica = replicas.get(ThreadLocalRandom.current().nextInt(replicas.size()));
        var fence = new ReadFence(id, group.epoch(), Confirmation.NONE); // the primary should not notice
        try {
            reach.call(new GroupFence(id, group.epoch()), replica.uri(), true, node -> read.run(node, fence, Deadline.after(ANSWER_MAX)));
        } catch (LynseException unanswered) {
            // Whoever needs the answer has it from the primary.
        }
    }
}
