package io.lynse.coordinator.failover;

import io.lynse.coordinator.status.NodeState;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reduces the probe results of all members to one change per node, for the log. A node changes when
 * the first of its members gets a kind of fault, and when the last one recovers. A missed probe
 * below the failure threshold is no change. Not thread-safe.
 */
final class NodeStateChanges {

    private static final class Node {
        final Map<String, NodeState> faultsByMember = new HashMap<>();
        NodeState reported = NodeState.UNKNOWN;
    }

    private final Map<String, Node> nodes = new HashMap<>();

    /**
     * Records a member's new state. If the node changes to that state, returns the node's previous
     * one.
     *
     * @param isMember tests whether an address still belongs to a shard group
     */
    Optional<NodeState> record(
            String name, String member, NodeState state, Predicate<String> isMember) {
        if (state == NodeState.UNKNOWN || state == NodeState.SUSPECT) return Optional.empty();
        Node node = nodes.computeIfAbsent(name, _ -> new Node());
        Map<String, NodeState> faults = node.faultsByMember;
        faults.keySet().removeIf(isMember.negate());
        NodeState before = node.reported;
        boolean changed;
        if (state == NodeState.HEALTHY) {
            faults.remove(member);
            changed = faults.isEmpty() && before != state;
        } else {
            changed = !faults.containsValue(state);
            faults.put(member, state);
        }
        if (!changed) return Optional.empty();
        node.reported = state;
        return Optional.of(before);
    }
}
