package io.lynse.coordinator.failover;

import io.lynse.coordinator.failover.GroupMonitorCore.Action;
import io.lynse.coordinator.failover.GroupMonitorCore.Event;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Lsn;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which probes of one {@link GroupMonitorCore} are held or skipped, and which silent
 * members are still starting. It uses no threads, clocks or sockets.
 *
 * <p>After the core has processed an event, call {@link #observe}, then {@link #recordResult} if
 * the event is a probe result, and then {@link #filter}. Times are {@link System#nanoTime} values.
 * Not thread-safe.
 */
public final class ProbeGate {
    /** How long a host may take to create a new member before the member counts as unhealthy. */
    private static final long CREATION_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private final GroupMonitorCore core;
    private final long createdAtNanos;
    private final List<MemberImage> dueProbes = new ArrayList<>();
    private final Set<String> probedUris = new HashSet<>();
    // By address: when the first probe failed, for a member that has never responded.
    private final Map<String, Long> awaitedSinceNanos = new HashMap<>();
    private boolean hosted;
    private boolean binding;
    private boolean formed;
    private boolean hasData;
    private boolean settled;

    public ProbeGate(GroupMonitorCore core, long now) {
        this.core = core;
        createdAtNanos = now;
    }

    /** Records an event that the core has processed, and the image that was current for it. */
    public void observe(Event event, ClusterImage image, ShardGroupImage group, long now) {
        if (event instanceof Event.ProposalCompleted) binding = false;
        hosted = image.topology() != null;
        formed =
                formed
                        || !hosted
                        || now - createdAtNanos >= CREATION_TIMEOUT_NANOS
                        || isFormed(image);
        settled = core.isSettled() && isInSync(group);
    }

    /** A formation lasts while new equal nodes bring their first replicas in sync. */
    private static boolean isFormed(ClusterImage image) {
        var groups = image.groups().values();
        return groups.stream().anyMatch(ProbeGate::hasHistory)
                || groups.stream().allMatch(ProbeGate::isInSync);
    }

    private static boolean hasHistory(ShardGroupImage group) {
        return group.epoch().value() > 1 || !group.floorLsn().equals(Lsn.NONE);
    }

    private static boolean isInSync(ShardGroupImage group) {
        return group.activeMembers().size() == group.members().size();
    }

    /** Records that a member has reported a collection or a log stream. */
    public void recordData() {
        hasData = true;
    }

    /**
     * Records the result of a probe.
     *
     * @param silent whether the probe got neither a response nor a refused connection
     * @return whether the member may still be opening, or running cold code during a formation. The
     *     failure counts for its circuit breaker in either case.
     */
    public boolean recordResult(MemberImage member, boolean silent, long now) {
        String uri = member.uri();
        boolean neverResponded = probedUris.add(uri) || awaitedSinceNanos.containsKey(uri);
        if (silent && hosted && neverResponded) {
            long waitedNanos = now - awaitedSinceNanos.computeIfAbsent(uri, _ -> now);
            if (member.bound() ? !core.isUnhealthy(uri) : waitedNanos < CREATION_TIMEOUT_NANOS)
                return true;
        }
        awaitedSinceNanos.remove(uri);
        return silent && !core.isUnhealthy(uri) && !formed;
    }

    /** Returns the actions to execute now. Keeps the probes for {@link #takeProbes}. */
    public List<Action> filter(List<Action> actions) {
        var passed = new ArrayList<Action>();
        for (Action action : actions) {
            if (action instanceof Action.Probe(MemberImage member)) {
                dueProbes.add(member);
            } else if (action instanceof Action.RequestPeerProbes(List<String> uris)) {
                // The leader would step down if another coordinator reached a starting member
                // first.
                List<String> lost =
                        uris.stream().filter(uri -> !awaitedSinceNanos.containsKey(uri)).toList();
                if (!lost.isEmpty()) passed.add(new Action.RequestPeerProbes(lost));
            } else {
                binding |= action instanceof Action.Bind;
                passed.add(action);
            }
        }
        return passed;
    }

    /**
     * Removes and returns the members to probe now. A probe is held at most until the next round. A
     * member must fsync each assignment that it receives, so the leader completes its bindings
     * first. During a formation, a standby leaves the delivery of the many assignments to the
     * leader.
     */
    public List<MemberImage> takeProbes(
            ShardGroupImage group, boolean isLeader, boolean roundStarted) {
        boolean holds = !roundStarted && (binding || (!formed && !isLeader));
        if (dueProbes.isEmpty() || holds) return List.of();
        var latest = new HashMap<String, MemberImage>();
        group.members().forEach(member -> latest.put(member.uri(), member));
        // The address may have been bound since the probe became due.
        List<MemberImage> members =
                dueProbes.stream().map(due -> latest.getOrDefault(due.uri(), due)).toList();
        dueProbes.clear();
        probedUris.retainAll(latest.keySet());
        awaitedSinceNanos.keySet().retainAll(latest.keySet());
        return members;
    }

    /** Returns whether the latest probes show a healthy group that has nothing to replicate. */
    boolean isSettled() {
        return settled;
    }

    /**
     * Skips a round of an idle cluster, and returns whether it did. The leader skips only groups
     * without data, because a host poll cannot show that a single member hangs.
     */
    boolean trySkipRound(boolean isLeader, long now) {
        if (isLeader && hasData) return false;
        core.skipRound(now);
        return true;
    }
}
