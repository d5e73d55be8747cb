package io.lynse.coordinator.shardclient.control;

import io.lynse.memory.MemoryUsage;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/**
 * The status that a host reports about itself.
 *
 * @param nodeId the id of the host's data directory
 * @param clusterId the host's cluster, or empty if it has not joined one
 * @param groups the configured number of shard groups, or 0 if the groups follow the nodes
 * @param version the host's software version
 * @param acceptsRareAnnouncements whether the host's coordinator counts poll responses as
 *     heartbeats
 * @param stopping whether the host is shutting down
 * @param members the names of the hosted members
 * @param applicants the hosts that have announced themselves to this host
 * @param dialBackNodeId the id of the host at the requested dial-back address, or null if none was
 *     requested or the dial failed
 * @param callerAddress the caller's IP address as the host sees it
 * @param disk null if the host does not report it
 * @param memory the use of its memory plan, or empty if the host does not report it
 * @param pollingClusterId the cluster that polled the host recently, or empty if none did
 * @param pollingVoters the URIs of that cluster's voters; empty unless it is another cluster than
 *     the host's, and has a quorum
 * @param membersDigest a hash of the state of its members, or null if the host does not report it
 * @param machine the machine that runs it, or empty if it is unknown
 * @param settingsReport its log settings and clocks as JSON, or empty if the host does not report
 *     them
 */
public record HostStatus(
        String name,
        NodeId nodeId,
        List<String> seeds,
        Set<HostRole> roles,
        String zone,
        String clusterId,
        int groups,
        int replicationFactor,
        String version,
        boolean acceptsRareAnnouncements,
        boolean stopping,
        List<String> members,
        List<HostImage> applicants,
        @Nullable NodeId dialBackNodeId,
        String callerAddress,
        long diskFreeBytes,
        @Nullable HostDisk disk,
        long heapUsedBytes,
        double cpuLoad,
        List<MemoryUsage> memory,
        String pollingClusterId,
        List<String> pollingVoters,
        @Nullable Long membersDigest,
        String machine,
        String settingsReport) {

    public HostStatus {
        seeds = List.copyOf(seeds);
        roles = Set.copyOf(roles);
        members = List.copyOf(members);
        memory = List.copyOf(memory);
        pollingVoters = List.copyOf(pollingVoters);
        applicants = List.copyOf(applicants);
    }
}
