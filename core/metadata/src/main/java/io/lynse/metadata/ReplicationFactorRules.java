package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.version.FormatLevel;

import java.util.Optional;

/**
 * Validates a change of the replication factor, and derives {@code min_active_members} from it.
 *
 * <p>A minimum above the factor would block all writes, so the minimum falls together with the
 * factor. It cannot rise together with the factor, because the new members are empty. A raise from
 * 1 is therefore recorded in {@link Topology#raisesMinimum}, and the placement completes it.
 */
public final class ReplicationFactorRules {

    /** The limit of the setting {@code cluster.replication_factor}. */
    public static final int FACTOR_MAX = 9;

    private static final String FIELD = "replication_factor";

    private ReplicationFactorRules() {}

    /** Returns the error for a factor that is out of range. */
    public static Optional<LynseError> rangeError(long factor) {
        return factor >= 1 && factor <= FACTOR_MAX
                ? Optional.empty()
                : Optional.of(
                        LynseError.invalid(
                                FIELD,
                                "%s must be between 1 and %d: %d"
                                        .formatted(FIELD, FACTOR_MAX, factor)));
    }

    /** Returns the record that gives a cluster another factor. */
    public static MetadataRecord.ReplicationFactorSet change(
            Topology topology, Durability durability, int factor) {
        int minimum = Math.min(durability.minActiveMembers(), factor);
        boolean raisesMinimum =
                factor >= Durability.REPLICATED_MINIMUM
                        && minimum < Durability.REPLICATED_MINIMUM
                        && (topology.replicationFactor() == 1 || topology.raisesMinimum());
        return new MetadataRecord.ReplicationFactorSet(factor, minimum, raisesMinimum);
    }

    static Decision decide(ClusterImage image, Command.SetReplicationFactor set) {
        return HostRules.onTopology(image, topology -> decide(image, topology, set));
    }

    private static Decision decide(
            ClusterImage image, Topology topology, Command.SetReplicationFactor set) {
        int factor = set.replicationFactor();
        Optional<LynseError> outOfRange = rangeError(factor);
        if (outOfRange.isPresent()) return Decision.rejected(outOfRange.get());
        // The level makes an older version refuse the image instead of dropping the pending raise.
        if (image.formatLevel() < FormatLevel.RESHARDING.number()) {
            return HostRules.conflict(
                    "a change of the replication factor requires that every node is confirmed to"
                            + " support it");
        }
        if (factor == topology.replicationFactor()) return Decision.noChange();
        if (set.expected() != topology.replicationFactor()) {
            return HostRules.conflict(
                    "another request has changed the replication factor from %s to %s: repeat the"
                            + " command if it is still needed",
                    set.expected(), topology.replicationFactor());
        }
        return Decision.accepted(change(topology, image.durability(), factor));
    }
}
