package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.ClusterImage;

import java.util.Collection;

/**
 * The remedies that messages about the metadata suggest, by cluster layout. Equal nodes choose
 * their own voters, and recover the metadata from the surviving nodes.
 */
public enum MetadataAdvice {
    SHARD_NODES,
    EQUAL_NODES;

    /** The remedy for a cluster of equal nodes whose voters have lost their disks. */
    public static final String RECOVER_FROM_SURVIVORS =
            "keep the data_dir of every other node, start those nodes, and run 'lynse metadata"
                    + " recover --config FILE' on one of them";

    private static final String ORIGINAL_DIRECTORIES =
            "Start the meta nodes with their original data_dir, not a backup. If those directories"
                    + " are lost, "
                    + RECOVER_FROM_SURVIVORS;

    public static MetadataAdvice of(ClusterImage image) {
        return image.topology() == null ? SHARD_NODES : EQUAL_NODES;
    }

    static MetadataAdvice of(Collection<NodeAddress> owners) {
        return owners.stream().anyMatch(NodeAddress::isHosted) ? EQUAL_NODES : SHARD_NODES;
    }

    /** Returns the cause and the remedy for metadata that is older than the shard groups. */
    public String rollback() {
        return "the metadata owners were restored to an older state. "
                + restoreNewerData("the newest coordinator cache");
    }

    /**
     * Returns the remedy for a rollback.
     *
     * @param cache a description of the cache from which the metadata could be recovered
     */
    String restoreNewerData(String cache) {
        return switch (this) {
            case SHARD_NODES ->
                    "Restore newer data directories; or stop the coordinators and recreate the"
                            + " metadata from "
                            + cache
                            + " with "
                            + MetadataRecovery.COMMAND
                            + ", which lists any unmet preconditions";
            case EQUAL_NODES -> "Stop all nodes, and start each meta node with its newest data_dir";
        };
    }

    /** Returns the remedy if a majority of the owners has lost its data. */
    public String lostQuorum() {
        return "Too few owners have the metadata to form a quorum"
                + switch (this) {
                    case SHARD_NODES ->
                            ": restore a lost data directory, or stop the coordinators and recreate"
                                    + " the metadata from the newest coordinator cache with "
                                    + MetadataRecovery.COMMAND
                                    + ", which lists any unmet preconditions";
                    case EQUAL_NODES -> ". " + ORIGINAL_DIRECTORIES;
                };
    }

    /** Returns a sentence to append to the advice to start the owners, or an empty string. */
    String ifOwnersAreLost() {
        return this == EQUAL_NODES ? ". If their disks are lost, " + RECOVER_FROM_SURVIVORS : "";
    }

    /** Returns the remedy if the only owner has lost its data. */
    String lostOnlyOwner() {
        return switch (this) {
            case SHARD_NODES -> "Stop the coordinators and run " + MetadataRecovery.COMMAND;
            case EQUAL_NODES -> ORIGINAL_DIRECTORIES;
        };
    }

    /** Returns the remedy if one of several owners does not return. */
    String replaceOwner() {
        return switch (this) {
            case SHARD_NODES ->
                    "if it is permanently lost, replace it with bin/lynse cluster change-owners";
            case EQUAL_NODES ->
                    "it is replaced automatically if the owners have a quorum and another node has"
                            + " the meta role";
        };
    }

    /** Returns the remedy for a cluster with one owner. */
    String addOwners() {
        return switch (this) {
            case SHARD_NODES -> "configure three owners";
            case EQUAL_NODES ->
                    "run at least three nodes with the meta role, and the cluster adds owners"
                            + " automatically";
        };
    }
}
