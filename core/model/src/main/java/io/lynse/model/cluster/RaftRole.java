package io.lynse.model.cluster;

import java.util.Locale;

/** A node's role in the Raft group that stores the cluster metadata. */
public enum RaftRole {
    /** The node is not a metadata owner, or did not respond. */
    NONE,
    /** Orders the changes to the metadata. */
    LEADER,
    /** Replicates the leader's log. */
    FOLLOWER,
    /** Requests votes in an election. */
    CANDIDATE,
    /** Replicates the log without voting. */
    LISTENER;

    /** Parses a role received from a node. An empty or unknown name gives {@link #NONE}. */
    public static RaftRole parse(String text) {
        for (RaftRole role : values()) {
            if (role.toString().equals(text)) return role;
        }
        return NONE;
    }

    /**
     * Returns the lower-case name that appears in JSON, gRPC and logs. It is empty for {@link
     * #NONE}.
     */
    @Override
    public String toString() {
        return this == NONE ? "" : name().toLowerCase(Locale.ROOT);
    }
}
