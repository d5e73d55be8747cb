package io.lynse.metadata;

import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * A host: one process in a cluster of equal nodes. Users know it as a node.
 *
 * @param name the name that the operator configured as {@code cluster.node_id}
 * @param nodeId the identity of the host's data directory, which is also its Raft id
 * @param uri a {@link HostedUri} without a member
 * @param zone the failure domain, or "" if none is configured
 * @param draining whether an operator has asked to move all members off this host
 */
public record HostImage(
        String name,
        NodeId nodeId,
        String uri,
        Set<HostRole> roles,
        String zone,
        boolean draining) {

    public HostImage {
        if (name.isBlank()) throw new IllegalArgumentException("a node name must not be blank");
        if (HostedUri.parse(uri).map(HostedUri::hostUri).filter(uri::equals).isEmpty()) {
            throw new IllegalArgumentException(
                    "node " + name + ": expected grpc://HOST:PORT, got '" + uri + "'");
        }
        if (roles.isEmpty()) {
            throw new IllegalArgumentException("node " + name + " must have at least one role");
        }
        // An EnumSet has a fixed order, so every owner serializes the same bytes.
        roles = Collections.unmodifiableSet(EnumSet.copyOf(roles));
    }

    public boolean has(HostRole role) {
        return roles.contains(role);
    }

    /** Returns whether the URI names a member on this host. */
    public boolean hosts(String memberUri) {
        return memberUri.startsWith(uri) && memberUri.startsWith("/", uri.length());
    }

    public HostImage withDraining(boolean next) {
        return new HostImage(name, nodeId, uri, roles, zone, next);
    }

    /** Returns a new, unbound member on this host. */
    MemberImage newMember(ShardGroupId group, long serial) {
        return new MemberImage(uri + "/" + HostedUri.memberName(group, serial), null);
    }
}
