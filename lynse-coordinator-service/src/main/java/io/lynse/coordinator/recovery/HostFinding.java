package io.lynse.coordinator.recovery;

import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.ReasonCode;
import io.lynse.metadata.ClusterImage;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** What a recovery found at the address of one host. */
sealed interface HostFinding {

    /**
     * The host has its data directory.
     *
     * @param logged the image after the last entry of its Raft log, or null if it has none
     * @param cached the image in its cache, or null if it has none
     * @param members the report of each member that responded, by URI
     */
    record Survivor(
            OwnerState owner,
            @Nullable ClusterImage logged,
            @Nullable ClusterImage cached,
            Map<String, MemberLog> members)
            implements HostFinding {
        public Survivor {
            members = Map.copyOf(members);
        }
    }

    /** A node with an empty data directory is waiting to join. */
    record Empty() implements HostFinding {}

    /** The host does not respond, or belongs to another cluster. */
    record Lost(String reason) implements HostFinding {}

    /** The host has its data directory, but cannot take part in a recovery now. */
    record Unusable(String reason) implements HostFinding {}

    /** A host that rejects the credentials is running, and may have the newest data. */
    static HostFinding ofFailedCall(LynseError failure) {
        return failure.code() == ReasonCode.KEY_REJECTED
                        || failure.code() == ReasonCode.CERTIFICATE_REJECTED
                ? new Unusable(
                        "is running, but cannot be surveyed ("
                                + failure.message()
                                + "). Correct the keys or certificates, and run the command again")
                : new Lost(failure.message());
    }

    /** Returns the finding as a predicate for the node's name. */
    default String describe() {
        return switch (this) {
            case Survivor(_, var logged, var cached, var members) ->
                    "survives with %d members; cache: %s, Raft log: %s"
                            .formatted(members.size(), version(cached), version(logged));
            case Empty() -> "has an empty data directory, and joins after the recovery";
            case Lost(String reason) -> "counts as lost (" + reason + ")";
            case Unusable(String reason) -> reason;
        };
    }

    private static String version(@Nullable ClusterImage image) {
        return image == null ? "none" : "version " + image.metaEpoch();
    }
}
