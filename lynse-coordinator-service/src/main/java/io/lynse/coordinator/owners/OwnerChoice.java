package io.lynse.coordinator.owners;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Turns an operator's list of owners into a change. */
final class OwnerChoice {

    static final String FIELD = "owners";

    private OwnerChoice() {}

    /**
     * Validates the list and returns the change.
     *
     * @param nodes all nodes of the cluster
     * @param heard the state of every responding node, by gRPC address
     * @throws LynseException InvalidArgument if the list is invalid; Conflict if a node belongs to another Raft group
     */
    static OwnerChange of(List<NodeAddress> chosen, Committed now, Set<NodeAddress> nodes, Map<String, OwnerState> heard) {
        if (chosen.isEmpty()) throw invalid("owners must name at least one shard node");
        try {
            ClusterConfig.checkOwners(chosen);
        } catch (IllegalArgumentException useless) {
            throw invalid(String.valueOf(useless.getMessage()));
        }
        var wanted = new ArrayList<OwnerState.Owner>();
        var joining = new ArrayList<OwnerState.Owner>();
        for (NodeAddress address : chosen) {
            if (!nodes.contains(address)) throw invalid(address + " is not a node of this cluster; its nodes are " + nodes.stream().map(NodeAddress::uri).sorted().toList());
            OwnerState there = heard.get(address.grpcAddress());
            if (there == null) throw invalid(address + " does not respond: a node must be running to become a metadata owner");
            var owner = new OwnerState.Owner(there.node(), address.grpcAddress());
            boolean ended = there.closed();
            if (ended && now.has(owner)) throw invalid(address + " has stopped its Raft server: restart it first");
            UUID kept = there.group();
            if (kept != null && !kept.equals(now.group())) {
                throw new LynseException(new LynseError.Conflict(address + " stores the metadata of another Raft group, " + kept));
            }
            wanted.add(owner);
            // A removed owner has stopped Raft, and must join the group again.
            if (kept == null || ended) joining.add(owner);
        }
        return OwnerChange.of(now, wanted, joining);
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid(FIELD, reason));
    }
}
