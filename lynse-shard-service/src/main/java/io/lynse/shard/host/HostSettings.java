package io.lynse.shard.host;

import io.lynse.model.cluster.HostRole;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The settings of a host. The host only reports the values from {@code seeds} on, so that other
 * nodes can compare them with their own.
 *
 * @param dataDir the data directory, which is created if it does not exist
 * @param name the node's name in the cluster, which must not change
 * @param bindHost the local address to listen on
 * @param port the gRPC port, or 0 for any free port
 * @param groups the configured number of shard groups, or 0 if the groups follow the nodes
 */
public record HostSettings(
        Path dataDir,
        String name,
        String bindHost,
        int port,
        List<String> seeds,
        Set<HostRole> roles,
        String zone,
        int groups,
        int replicationFactor) {

    public HostSettings {
        if (name.isBlank() || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "cluster.node_id must not be blank or contain control characters");
        }
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("cluster.grpc_port must be 0 to 65535: " + port);
        }
        seeds = List.copyOf(seeds);
        roles = Set.copyOf(roles);
    }
}
