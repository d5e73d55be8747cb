package io.lynse.metadata;

import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * A member of a shard group, identified by both address and node id. An address alone does not
 * identify a node.
 *
 * @param uri {@code http://host:port}, without a trailing slash
 * @param nodeId the node first seen at that address, or null if none has been seen yet
 */
public record MemberImage(String uri, @Nullable NodeId nodeId) {

    /** Matches no member of any group. */
    public static final MemberImage NONE = new MemberImage("none", null);

    public MemberImage {
        if (uri.isBlank()) {
            throw new IllegalArgumentException("a member's address must not be blank");
        }
    }

    /** Returns whether this member is bound to the given node id. */
    public boolean is(NodeId node) {
        return Objects.equals(nodeId, node);
    }

    public boolean bound() {
        return nodeId != null;
    }

    @Override
    public String toString() {
        return nodeId == null ? uri : uri + " (node " + nodeId + ")";
    }
}
