package io.lynse.tests.simulation.membership;

import io.lynse.metadata.ClusterImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/** The data directory of a host. */
final class Directory {

    /** A stored member. Its log is the first {@code writes} writes of its group. */
    static final class Replica {
        final ShardGroupId group;
        final NodeId id;
        long writes;
        long bytes;

        Replica(ShardGroupId group, NodeId id) {
            this.group = group;
            this.id = id;
        }
    }

    final NodeId nodeId;

    /** The members by URI. */
    final Map<String, Replica> replicas = new TreeMap<>();

    /** The cluster that the host has joined. */
    @Nullable ModelCluster cluster;

    @Nullable ClusterImage cached;

    /** The cluster whose Raft log the host stores, as a present or a former voter. */
    @Nullable ModelCluster raftLog;

    Directory(NodeId nodeId) {
        this.nodeId = nodeId;
    }

    long bytes() {
        return replicas.values().stream().mapToLong(replica -> replica.bytes).sum();
    }
}
