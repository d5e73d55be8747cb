package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;

import java.util.List;
import java.util.UUID;

/** What a starting coordinator must do to find or form the Raft group of metadata owners. */
public sealed interface FormationDecision {

    /** The cluster exists. Follow these owners. */
    record Follow(String clusterId, List<NodeAddress> owners) implements FormationDecision {
        public Follow {
            owners = List.copyOf(owners);
        }
    }

    /**
     * No node stores metadata. Form a Raft group of these owners, or repeat an incomplete
     * formation. Every coordinator computes the same group.
     */
    record Form(UUID group, List<NodeAddress> owners) implements FormationDecision {
        public Form {
            owners = List.copyOf(owners);
        }
    }

    /**
     * The Raft group exists but has no image yet. Propose the initial image.
     *
     * @param owners the full membership, as reported by a member; every joining node must start
     *     with the same list
     * @param responded the owners that responded
     * @param missing the responding owners that do not know the membership
     */
    record Seed(
            UUID group,
            List<OwnerState.Owner> owners,
            List<NodeAddress> responded,
            List<NodeAddress> missing)
            implements FormationDecision {
        public Seed {
            owners = List.copyOf(owners);
            responded = List.copyOf(responded);
            missing = List.copyOf(missing);
        }
    }

    /** No decision is possible until these nodes respond. */
    record Wait(List<NodeAddress> pending) implements FormationDecision {
        public Wait {
            pending = List.copyOf(pending);
        }
    }

    /** Startup must fail, because an operator has to intervene. */
    record Fail(String reason) implements FormationDecision {}
}
