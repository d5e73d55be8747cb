package io.lynse.coordinator.events;

import io.lynse.http.history.ClusterEvent;
import io.lynse.http.history.ClusterEvent.EventType;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Derives events from the difference between two images of the cluster metadata. */
final class ImageEvents {
    private final ClusterImage before;
    private final ClusterImage after;
    private final List<ClusterEvent> events = new ArrayList<>();

    private ImageEvents(ClusterImage before, ClusterImage after) {
        this.before = before;
        this.after = after;
    }

    /** Returns the events that lead from one image to a later one. */
    static List<ClusterEvent> between(ClusterImage before, ClusterImage after) {
        return new ImageEvents(before, after).derive();
    }

    private List<ClusterEvent> derive() {
        compareLeases();
        hosts(after).values().forEach(this::compareHost);
        after.groups().values().forEach(this::compareGroup);
        for (String name : hosts(before).keySet()) {
            if (hosts(after).containsKey(name)) continue;
            addForNode(EventType.NODE_REMOVED, name, "Node %s was removed from the cluster.");
        }
        if (after.formatLevel() > before.formatLevel())
            events.add(ClusterEvent.ofFormatLevel(after.formatLevel()));
        events.addAll(ReshardingEvents.between(before, after));
        return List.copyOf(events);
    }

    private void compareLeases() {
        LeaseImage.Holder leader = after.lease().holder();
        if (leader == null || after.lease().epoch().equals(before.lease().epoch())) return;
        addForNode(EventType.LEADER_CHANGED, leader.coordinator(), "%s became the leader.");
    }

    private void compareHost(HostImage host) {
        HostImage old = hosts(before).get(host.name());
        if (old == null) {
            addForNode(EventType.NODE_JOINED, host.name(), "Node %s joined the cluster.");
        } else if (host.draining() && !old.draining()) {
            addForNode(EventType.NODE_DRAINING, host.name(), "Node %s is being drained.");
        } else if (!host.draining() && old.draining()) {
            addForNode(
                    EventType.NODE_DRAIN_CANCELLED,
                    host.name(),
                    "Node %s is no longer being drained.");
        }
    }

    private void compareGroup(ShardGroupImage group) {
        ShardGroupImage old = before.groups().get(group.id());
        if (old == null) {
            add(
                    EventType.GROUP_ADDED,
                    group,
                    group.primary(),
                    "Group %s was added with its primary on %s.");
            return;
        }
        boolean promoted = !group.epoch().equals(old.epoch());
        // A promotion event already says what happened to the previous primary.
        boolean explained = promoted && addPromotion(old, group);
        for (MemberImage member : group.members()) {
            boolean inSync = group.activeMembers().contains(member);
            boolean wasInSync = hasUri(old.activeMembers(), member);
            if (explained && (member.equals(group.primary()) || member.equals(old.primary())))
                continue;
            if (!hasUri(old.members(), member)) {
                add(
                        EventType.REPLICA_ADDED,
                        group,
                        member,
                        "A replica of group %s was added on %s.");
            } else if (inSync && !wasInSync) {
                add(
                        EventType.REPLICA_IN_SYNC,
                        group,
                        member,
                        "The replica of group %s on %s is in sync.");
            } else if (!inSync && wasInSync) {
                add(
                        EventType.REPLICA_STALE,
                        group,
                        member,
                        "The replica of group %s on %s left the in-sync set.");
            }
        }
        for (MemberImage member : old.members()) {
            if (hasUri(group.members(), member)) continue;
            add(
                    EventType.REPLICA_REMOVED,
                    group,
                    member,
                    "The replica of group %s on %s was removed.");
        }
    }

    /**
     * Adds the event of a new primary epoch. A planned promotion keeps the previous primary in the
     * in-sync set, and every other promotion removes it. If the group changed more than once
     * between the images, the previous primary may have left or rejoined the set for another
     * reason.
     *
     * @return whether the event describes the new state of both primaries
     */
    private boolean addPromotion(ShardGroupImage old, ShardGroupImage group) {
        MemberImage previous = old.primary();
        String from = nodeName(previous);
        String to = nodeName(group.primary());
        boolean moved = !previous.uri().equals(group.primary().uri());
        boolean known =
                moved && group.version() == old.version() + 1 && group.members().contains(previous);
        EventType type;
        String change;
        if (!moved) {
            type = EventType.PRIMARY_CHANGED;
            change = "has a new primary epoch on " + to;
        } else if (!known) {
            type = EventType.PRIMARY_CHANGED;
            change = "changed its primary from " + from + " to " + to;
        } else if (group.activeMembers().contains(previous)) {
            type = EventType.SWITCHOVER;
            change = "handed over its primary role from " + from + " to " + to;
        } else {
            type = EventType.FAILOVER;
            change = "failed over from " + from + " to " + to;
        }
        String message =
                "Group %s %s (epoch %d)."
                        .formatted(group.id().value(), change, group.epoch().value());
        events.add(new ClusterEvent(type, group.id().value(), to, message));
        return known;
    }

    /** Compares addresses, because binding a member to its node id is not an event. */
    private static boolean hasUri(List<MemberImage> members, MemberImage member) {
        return members.stream().anyMatch(other -> other.uri().equals(member.uri()));
    }

    private void add(EventType type, ShardGroupImage group, MemberImage member, String template) {
        String node = nodeName(member);
        String name = group.id().value();
        events.add(new ClusterEvent(type, name, node, template.formatted(name, node)));
    }

    private void addForNode(EventType type, String node, String template) {
        events.add(new ClusterEvent(type, null, node, template.formatted(node)));
    }

    /** Returns the name of the equal node that hosts a member, or the URI of a shard node. */
    private String nodeName(MemberImage member) {
        return Stream.concat(hosts(after).values().stream(), hosts(before).values().stream())
                .filter(host -> host.hosts(member.uri()))
                .map(HostImage::name)
                .findFirst()
                .orElse(member.uri());
    }

    private static Map<String, HostImage> hosts(ClusterImage image) {
        Topology topology = image.topology();
        return topology == null ? Map.of() : topology.hosts();
    }
}
