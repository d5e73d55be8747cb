package io.lynse.metadata;

import io.lynse.error.LynseError;

/** Validates a change of {@code min_active_members} in a running cluster. Lowering it is always allowed, because that restores writes after replicas are lost. Raising it is rejected if any group would stop accepting writes. */
final class MinActiveMembers {

    private static final String FIELD = "min_active_members";

    private MinActiveMembers() {}

    static Decision decide(ClusterImage image, int least) {
        Durability now = image.durability();
        if (least < 1) return invalid(FIELD + " must be at least 1: " + least);
        if (least == now.minActiveMembers()) return Decision.nothing();
        if (least < now.minActiveMembers()) return Decision.accepted(new MetadataRecord.MinActiveMembersSet(least));
        if (!now.mirrors()) return invalid(FIELD + " is " + least + ", but with write_mirror_replicas false no replica is ever active");
        for (ShardGroupImage group : image.groups().values()) {
            int members = group.members().size();
            if (members < least) {
                return invalid(FIELD + " is " + least + ", but shard group " + group.id() + " has " + members + (members == 1 ? " member" : " members")
                        + ": it could never accept a write");
            }
        }
        for (ShardGroupImage group : image.groups().values()) {
            int active = group.activeMembers().size();
            if (active < least) {
                return Decision.refused(new LynseError.Conflict("shard group " + group.id() + " has " + active + " active members, so with " + FIELD + " " + least
                        + " it would accept no writes: wait until its replicas are active"));
            }
        }
        return Decision.accepted(new MetadataRecord.MinActiveMembersSet(least));
    }

    private static Decision invalid(String reason) {
        return Decision.refused(LynseError.invalid(FIELD, reason));
    }
}
