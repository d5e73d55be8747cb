package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.version.FormatLevel;

/**
 * Validates a change of {@code min_active_members} in a running cluster. Lowering it is always
 * allowed, because that restores writes after replicas are lost. Raising it is rejected if any
 * group would stop accepting writes.
 */
final class MinActiveMembersRules {

    private static final String FIELD = "min_active_members";

    private MinActiveMembersRules() {}

    static Decision decide(ClusterImage image, int minimum) {
        Durability current = image.durability();
        if (minimum < 1) return invalid(FIELD + " must be at least 1: " + minimum);
        Topology topology = image.topology();
        // Setting the current value cancels a pending automatic raise.
        boolean raisePending = topology != null && topology.raisesMinimum();
        if (minimum == current.minActiveMembers() && !raisePending) return Decision.noChange();
        if (minimum <= current.minActiveMembers()) {
            return Decision.accepted(new MetadataRecord.MinActiveMembersSet(minimum));
        }
        // After the factor was lowered, the groups still have their surplus members for a while.
        // Owners of older versions lack this rule, and all owners must decide alike.
        if (image.formatLevel() >= FormatLevel.RESHARDING.number()
                && topology != null
                && minimum > topology.replicationFactor()) {
            return invalid(
                    "%s is %d, but the replication factor is %d: first run 'lynse cluster set-replication-factor %d'"
                            .formatted(FIELD, minimum, topology.replicationFactor(), minimum));
        }
        if (!current.synchronous()) {
            return invalid(
                    FIELD
                            + " is "
                            + minimum
                            + ", but with write_mirror_replicas false no replica is ever active");
        }
        for (ShardGroupImage group : image.groups().values()) {
            int members = group.members().size();
            if (members < minimum) {
                return invalid(
                        FIELD
                                + " is "
                                + minimum
                                + ", but shard group "
                                + group.id()
                                + " has "
                                + members
                                + (members == 1 ? " member" : " members")
                                + ": it could never accept a write");
            }
        }
        for (ShardGroupImage group : image.groups().values()) {
            int active = group.activeMembers().size();
            if (active < minimum) {
                return Decision.rejected(
                        new LynseError.Conflict(
                                "shard group "
                                        + group.id()
                                        + " has "
                                        + active
                                        + " active members, so with "
                                        + FIELD
                                        + " "
                                        + minimum
                                        + " it would accept no writes: wait until its replicas are"
                                        + " active"));
            }
        }
        return Decision.accepted(new MetadataRecord.MinActiveMembersSet(minimum));
    }

    private static Decision invalid(String reason) {
        return Decision.rejected(LynseError.invalid(FIELD, reason));
    }
}
