package io.lynse.tests.simulation.bugs;

import io.lynse.coordinator.placement.PlacedMember;
import io.lynse.coordinator.placement.PlacementAction;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.simulation.PlantedBug;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Bugs in the placement of members. They need the simulation of a cluster of equal nodes. */
final class PlacementBugs {

    private PlacementBugs() {}

    /** The base class of the bugs that run in that simulation. */
    abstract static class OnHosts extends PlantedBug {}

    /** A move retires an old member as soon as the new member exists. */
    static final class RemovedBeforeInSync extends OnHosts {
        @Override
        public List<PlacementAction> placementActions(PlacementView view) {
            var actions = new ArrayList<>(super.placementActions(view));
            for (ShardGroupImage group : view.image().groups().values()) {
                if (group.members().size() <= view.topology().replicationFactor()) continue;
                PlacedMember oldReplica = view.members(group).get(1);
                actions.add(
                        new PlacementAction.Retire(group.id(), oldReplica.uri(), group.version()));
            }
            return actions;
        }
    }

    /**
     * A change of the replication factor does not fence the removals that were decided before it.
     */
    static final class RetiredUnderOldFactor extends OnHosts {
        private final Map<ShardGroupId, Long> versionsBeforeChange = new HashMap<>();

        @Override
        public Decision decide(ClusterImage image, Command command) {
            if (command
                            instanceof
                            Command.UnderLease(
                                    var lease,
                                    Command.RetireReplica(var id, String uri, long version))
                    && versionsBeforeChange.getOrDefault(id, -1L) == version) {
                command =
                        new Command.UnderLease(
                                lease, new Command.RetireReplica(id, uri, version + 1));
            }
            Decision decision = super.decide(image, command);
            if (factorChangeIn(decision).isPresent()) {
                image.groups()
                        .forEach((id, group) -> versionsBeforeChange.put(id, group.version()));
            }
            return decision;
        }
    }

    /** After the replication factor is raised from 1, writes still need only one member. */
    static final class MinimumStaysAtOne extends OnHosts {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            return factorChangeIn(decision)
                    .<Decision>map(set ->
                            new Decision.Accepted(
                                    List.of(
                                            new MetadataRecord.ReplicationFactorSet(
                                                    set.replicationFactor(),
                                                    set.minActiveMembers(),
                                                    false))))
                    .orElse(decision);
        }
    }

    private static Optional<MetadataRecord.ReplicationFactorSet> factorChangeIn(Decision decision) {
        return decision instanceof Decision.Accepted(var records)
                        && !records.isEmpty()
                        && records.getFirst() instanceof MetadataRecord.ReplicationFactorSet set
                ? Optional.of(set)
                : Optional.empty();
    }

    /** A new member gets the name of its group's last retired member. */
    static final class MemberNameReused extends OnHosts {
        private final Map<ShardGroupId, String> retiredNames = new HashMap<>();

        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            if (!(decision instanceof Decision.Accepted(var records)) || records.isEmpty())
                return decision;
            if (command instanceof Command.UnderLease(_, Command.RetireReplica retire)) {
                retiredNames.put(
                        retire.group(), HostedUri.parse(retire.uri()).orElseThrow().member());
            }
            if (!(records.getFirst()
                    instanceof MetadataRecord.ReplicaPlaced(var group, String uri, long serial))) {
                return decision;
            }
            String name = retiredNames.remove(group);
            if (name == null) return decision;
            HostedUri planned = HostedUri.parse(uri).orElseThrow();
            String reused =
                    new HostedUri(planned.secure(), planned.host(), planned.port(), name)
                            .toString();
            return new Decision.Accepted(
                    List.of(new MetadataRecord.ReplicaPlaced(group, reused, serial)));
        }
    }
}
