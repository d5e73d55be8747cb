package io.lynse.coordinator.formation;

import io.lynse.coordinator.config.ConfigException;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The configuration and identity of the host in this process. The constructor throws {@link
 * ConfigException} if an address is invalid.
 *
 * @param name the value of {@code cluster.node_id}
 * @param nodeId the identity of the data directory
 * @param clusterId the cluster that the data directory belongs to, or null if there is none
 * @param secure whether the cluster port uses TLS
 * @param advertise HOST or HOST:PORT, stored as HOST:PORT; a seed uses its seed address instead
 * @param seeds the seeds as HOST:PORT, stored in lower case, sorted and without duplicates
 * @param groups the configured number of shard groups, or 0 if the groups follow the nodes
 * @param statePath the coordinator's metadata cache
 */
public record LocalHost(
        String name,
        NodeId nodeId,
        @Nullable String clusterId,
        int grpcPort,
        boolean secure,
        @Nullable String advertise,
        List<String> seeds,
        Set<HostRole> roles,
        String zone,
        int groups,
        int replicationFactor,
        Path statePath) {

    public LocalHost {
        roles = Set.copyOf(roles);
        seeds = normalize(seeds);
        if (seeds.isEmpty()) {
            throw new ConfigException("cluster.seeds is empty. List at least one HOST:PORT.");
        }
        for (String seed : seeds) requireAddress("cluster.seeds", seed);
        if (advertise != null) {
            advertise = advertise.strip().toLowerCase(Locale.ROOT);
            boolean hasPort = advertise.lastIndexOf(':') > advertise.lastIndexOf(']');
            if (!hasPort) advertise += ":" + grpcPort;
            requireAddress("cluster.advertise", advertise);
        }
    }

    /** Returns a seed list in the form in which two lists are compared. */
    static List<String> normalize(List<String> seeds) {
        return seeds.stream()
                .map(seed -> seed.strip().toLowerCase(Locale.ROOT))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the URI of the host at HOST:PORT. */
    String uriOf(String address) {
        return (secure ? "grpcs://" : "grpc://") + address;
    }

    /** Returns this host's entry in the topology. */
    HostImage imageAt(String uri) {
        return new HostImage(name, nodeId, uri, roles, zone, false);
    }

    private static void requireAddress(String key, String address) {
        boolean isValid;
        try {
            isValid =
                    HostedUri.parse("grpc://" + address)
                            .filter(uri -> uri.address().equals(address))
                            .isPresent();
        } catch (IllegalArgumentException malformed) {
            isValid = false;
        }
        if (!isValid) {
            throw new ConfigException(
                    "%s has the invalid address '%s'. Use HOST:PORT, such as node-1:9400."
                            .formatted(key, address));
        }
    }
}
