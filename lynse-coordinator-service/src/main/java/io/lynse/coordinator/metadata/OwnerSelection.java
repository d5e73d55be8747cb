package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Turns an operator's list of owners into a change. */
final class OwnerSelection {

    static final String FIELD = "owners";

    private OwnerSelection() {}

    /**
     * Validates the list and returns the change.
     *
     * @param nodes all nodes of the cluster
     * @param states the state of every responding node, by gRPC address
     * @throws LynseException InvalidArgument if the list is invalid; Conflict if a node belongs to
     *     another Raft group
     */
    static OwnerChange of(
            List<NodeAddress> chosen,
            CommittedOwners current,
            Set<NodeAddress> nodes,
            Map<String, OwnerState> states) {
        if (chosen.isEmpty()) throw invalid("owners must name at least one shard node");
        try {
            ClusterConfig.checkOwners(chosen);
        } catch (IllegalArgumentException unsupported) {
            throw invalid(String.valueOf(unsupported.getMessage()));
        }
        var wanted = new ArrayList<OwnerState.Owner>();
        var joining = new ArrayList<OwnerState.Owner>();
        for (NodeAddress address : chosen) {
            if (!nodes.contains(address)) {
                throw invalid(
                        address
                                + " is not a node of this cluster; its nodes are "
                                + nodes.stream().map(NodeAddress::uri).sorted().toList());
            }
            OwnerState state = states.get(address.grpcAddress());
            if (state == null) {
                throw invalid(
                        address
                                + " does not respond: a node must be running to become a metadata"
                                + " owner");
            }
            var owner = new OwnerState.Owner(state.node(), address.grpcAddress());
            boolean raftStopped = state.closed();
            if (raftStopped && current.contains(owner)) {
                throw invalid(address + " has stopped its Raft server: restart it first");
            }
            UUID storedGroup = state.group();
            if (storedGroup != null && !storedGroup.equals(current.group())) {
                throw new LynseException(
                        new LynseError.Conflict(
                                address
                                        + " stores the metadata of another Raft group, "
                                        + storedGroup));
            }
            wanted.add(owner);
            // A removed owner has stopped Raft, and must join the group again.
            if (storedGroup == null || raftStopped) joining.add(owner);
        }
        return OwnerChange.of(current, wanted, joining);
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid(FIELD, reason));
    }
}
