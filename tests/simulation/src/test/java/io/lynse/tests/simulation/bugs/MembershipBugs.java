package io.lynse.tests.simulation.bugs;

import io.lynse.coordinator.formation.SecondClusterPolicy;
import io.lynse.coordinator.placement.MetadataVoters;
import io.lynse.coordinator.placement.PlacementAction;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.tests.simulation.membership.MembershipBug;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Bugs in the removal and the start of hosts. They need the membership simulation. */
final class MembershipBugs {

    private MembershipBugs() {}

    /** A host counts as drained as soon as it has no member, even if it is a voter. */
    static final class DrainIgnoresVote extends MembershipBug {
        @Override
        public boolean isDrained(PlacementView view, MetadataVoters voters, HostImage host) {
            return view.membersOn(host).isEmpty();
        }
    }

    /** A host that restarts trusts its seeds, even if they have formed a second cluster. */
    static final class SeedsOverCache extends MembershipBug {
        @Override
        public boolean bootstrapsFromCache() {
            return false;
        }
    }

    /** A host leaves a second cluster that has no database, although it stores log events. */
    static final class LeaveWithEvents extends MembershipBug {
        @Override
        public SecondClusterPolicy.Verdict verdict(ClusterImage own, Map<String, Boolean> hasData) {
            var empty = new HashMap<>(hasData);
            empty.replaceAll((_, _) -> false);
            return super.verdict(own, empty);
        }
    }

    /** Placement counts members, and does not read the disks. */
    static final class PlaceWithoutSpace extends MembershipBug {
        @Override
        public List<PlacementAction> placementActions(PlacementView view) {
            return super.placementActions(
                    new PlacementView(
                            view.image(), view.liveness(), view.responsive(), view.timedOut()));
        }
    }
}
