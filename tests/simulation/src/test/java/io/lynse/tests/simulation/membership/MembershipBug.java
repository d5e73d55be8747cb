package io.lynse.tests.simulation.membership;

import io.lynse.coordinator.formation.SecondClusterPolicy;
import io.lynse.coordinator.placement.HostRemovalPolicy;
import io.lynse.coordinator.placement.MetadataVoters;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.tests.simulation.PlantedBug;

import java.util.Map;

/** Hooks for planting bugs in the membership simulation. Each method is the correct behavior. */
public class MembershipBug extends PlantedBug {

    /** Returns whether the status reports that a draining host may be stopped. */
    public boolean isDrained(PlacementView view, MetadataVoters voters, HostImage host) {
        return HostRemovalPolicy.isDrained(view, voters, host);
    }

    /** Returns whether a starting host decides by its metadata cache. */
    public boolean bootstrapsFromCache() {
        return true;
    }

    /** Returns what a host does when another cluster lists its address. */
    public SecondClusterPolicy.Verdict verdict(ClusterImage own, Map<String, Boolean> hasData) {
        return SecondClusterPolicy.decide(own, hasData);
    }
}
