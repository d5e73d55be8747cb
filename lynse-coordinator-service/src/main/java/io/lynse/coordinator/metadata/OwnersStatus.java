package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.status.Problem;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The status of the metadata owners at the last poll.
 *
 * @param owners the owners; empty if no node reported the membership
 * @param problems the problems; empty if all owners are healthy
 * @param warnings conditions that are not failures, but that an operator should know about
 */
public record OwnersStatus(List<OwnerInfo> owners, List<Problem> problems, List<String> warnings) {

    static final OwnersStatus UNKNOWN = new OwnersStatus(List.of(), List.of(), List.of());

    /**
     * The status of one owner.
     *
     * @param uri the owner's URI, or null if its address matches no node of the cluster
     * @param respondingNode the id of the node that responds at the address, or null if none does
     */
    public record OwnerInfo(
            String address,
            @Nullable String uri,
            NodeId node,
            @Nullable NodeId respondingNode,
            RaftRole role) {}

    public OwnersStatus {
        owners = List.copyOf(owners);
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    /**
     * Builds the status from a poll.
     *
     * @param configured the owners in this coordinator's configuration, or null if the cluster
     *     selects its owners automatically
     * @param nodes resolves a gRPC address to a node
     */
    static OwnersStatus of(
            CommittedOwners current,
            List<Problem> problems,
            Map<String, OwnerState> states,
            @Nullable List<NodeAddress> configured,
            Function<String, @Nullable NodeAddress> nodes) {
        var infos = new ArrayList<OwnerInfo>();
        for (OwnerState.Owner owner : current.owners()) {
            OwnerState state = states.get(owner.address());
            NodeAddress node = nodes.apply(owner.address());
            infos.add(
                    new OwnerInfo(
                            owner.address(),
                            node == null ? null : node.uri(),
                            owner.node(),
                            state == null ? null : state.node(),
                            state == null ? RaftRole.NONE : state.role()));
        }
        return new OwnersStatus(
                infos, problems, configured == null ? List.of() : warnings(current, configured));
    }

    private static List<String> warnings(CommittedOwners current, List<NodeAddress> configured) {
        var warnings = new ArrayList<String>();
        Set<String> committed =
                current.owners().stream()
                        .map(OwnerState.Owner::address)
                        .collect(Collectors.toCollection(TreeSet::new));
        Set<String> listed =
                configured.stream()
                        .map(NodeAddress::grpcAddress)
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!listed.equals(committed)) {
            warnings.add(
                    "the metadata owners are "
                            + committed
                            + " (gRPC addresses), but the configuration lists "
                            + listed
                            + "; the configuration does not affect an existing cluster: use POST"
                            + " /cluster/change-owners to change the owners");
        }
        return warnings;
    }

    public boolean isDegraded() {
        return !problems.isEmpty();
    }
}
