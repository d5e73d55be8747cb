package io.lynse.shard.grpc.control;

import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/**
 * What a host reports about itself.
 *
 * @param groups the configured number of shard groups, or 0 if the groups follow the nodes
 * @param members the names of the members that are running
 * @param cpuLoad the share of the available processors that the process uses, from 0 to 1
 * @param settingsReport the encoded report of the host's coordinator, or empty before it has
 *     started
 */
public record HostDescription(
        String name,
        NodeId nodeId,
        List<String> seeds,
        Set<HostRole> roles,
        String zone,
        int groups,
        int replicationFactor,
        String version,
        boolean stopping,
        List<String> members,
        long diskFreeBytes,
        @Nullable HostDisk disk,
        long heapUsedBytes,
        double cpuLoad,
        String settingsReport) {}
