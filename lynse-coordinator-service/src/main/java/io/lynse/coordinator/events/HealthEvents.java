package io.lynse.coordinator.events;

import io.lynse.coordinator.events.HealthSample.NodeCondition;
import io.lynse.http.history.ClusterEvent;
import io.lynse.http.history.ClusterEvent.EventType;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Derives events from consecutive health samples. Each outage yields one event when it begins and
 * one when it ends. Instances are immutable.
 *
 * @param downNodes the nodes that were reported as down
 * @param groupOutages the groups that have no working primary
 * @param quorumOutage null while the metadata owners have a quorum
 * @param events the events that the latest sample caused
 */
record HealthEvents(
        Set<String> downNodes,
        Map<String, Outage> groupOutages,
        @Nullable Outage quorumOutage,
        List<ClusterEvent> events) {
    static final HealthEvents INITIAL = new HealthEvents(Set.of(), Map.of(), null, List.of());

    /** Shorter outages are a normal part of a start, a failover or an election. */
    static final Duration REPORT_AFTER = Duration.ofSeconds(5);

    /** An ongoing outage, and whether it has lasted long enough to have an event. */
    record Outage(long startNanos, boolean reported) {
        static Outage continued(@Nullable Outage known, long nowNanos) {
            long start = known == null ? nowNanos : known.startNanos;
            return new Outage(start, nowNanos - start >= REPORT_AFTER.toNanos());
        }

        static boolean isReported(@Nullable Outage outage) {
            return outage != null && outage.reported;
        }
    }

    /**
     * Returns the state after one more sample.
     *
     * @param nowNanos the monotonic time of the sample
     */
    HealthEvents next(HealthSample sample, long nowNanos) {
        var found = new ArrayList<ClusterEvent>();
        Set<String> down = compareNodes(sample, found);
        Outage quorum = compareQuorum(sample, nowNanos, found);
        Map<String, Outage> groups = compareGroups(sample, nowNanos, found);
        return new HealthEvents(down, groups, quorum, List.copyOf(found));
    }

    private Set<String> compareNodes(HealthSample sample, List<ClusterEvent> found) {
        var down = new HashSet<>(downNodes);
        down.retainAll(sample.nodes().keySet());
        sample.nodes()
                .forEach((node, condition) -> {
                    if (condition == NodeCondition.DOWN && down.add(node)) {
                        found.add(
                                new ClusterEvent(
                                        EventType.NODE_DOWN,
                                        null,
                                        node,
                                        "Node " + node + " is down or unreachable."));
                    } else if (condition == NodeCondition.UP && down.remove(node)) {
                        found.add(
                                new ClusterEvent(
                                        EventType.NODE_UP, null, node, "Node " + node + " is up."));
                    }
                });
        return Set.copyOf(down);
    }

    private @Nullable Outage compareQuorum(
            HealthSample sample, long nowNanos, List<ClusterEvent> found) {
        Outage outage = sample.hasQuorum() ? null : Outage.continued(quorumOutage, nowNanos);
        if (Outage.isReported(outage) && !Outage.isReported(quorumOutage)) {
            String message =
                    "No quorum of the metadata owners is reachable. Failover and catalog changes"
                            + " need one.";
            found.add(new ClusterEvent(EventType.QUORUM_LOST, null, null, message));
        } else if (outage == null && Outage.isReported(quorumOutage)) {
            found.add(
                    new ClusterEvent(
                            EventType.QUORUM_RESTORED,
                            null,
                            null,
                            "The metadata owners have a quorum."));
        }
        return outage;
    }

    private Map<String, Outage> compareGroups(
            HealthSample sample, long nowNanos, List<ClusterEvent> found) {
        var outages = new TreeMap<String, Outage>();
        sample.groupsWithoutPrimary()
                .forEach((group, reason) -> {
                    Outage known = groupOutages.get(group);
                    Outage outage = Outage.continued(known, nowNanos);
                    outages.put(group, outage);
                    if (!outage.reported() || Outage.isReported(known)) return;
                    String message = "Group " + group + " has no working primary: " + reason + ".";
                    found.add(new ClusterEvent(EventType.GROUP_UNAVAILABLE, group, null, message));
                });
        groupOutages.forEach((group, outage) -> {
            if (!outage.reported() || outages.containsKey(group)) return;
            String message = "Group " + group + " has a working primary.";
            found.add(new ClusterEvent(EventType.GROUP_AVAILABLE, group, null, message));
        });
        return Collections.unmodifiableMap(outages);
    }
}
