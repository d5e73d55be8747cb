package io.lynse.coordinator.placement;

import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.metadata.HostImage;

import java.util.Set;
import java.util.stream.Collectors;

/**
 * The Raft voters of the cluster metadata, as one coordinator observes them.
 *
 * @param all the host URIs of the voters, which can include forgotten hosts
 * @param healthy the voters that respond, have the metadata and know a leader
 */
public record MetadataVoters(Set<String> all, Set<String> healthy) {

    public MetadataVoters {
        all = Set.copyOf(all);
        healthy = Set.copyOf(healthy);
    }

    public static MetadataVoters of(QuorumHealth health) {
        return new MetadataVoters(
                health.owners().stream()
                        .map(owner -> owner.address().uri())
                        .collect(Collectors.toSet()),
                health.owners().stream()
                        .filter(QuorumHealth.Owner::isHealthy)
                        .map(owner -> owner.address().uri())
                        .collect(Collectors.toSet()));
    }

    public boolean contains(HostImage host) {
        return all.contains(host.uri());
    }

    int quorum() {
        return all.size() / 2 + 1;
    }

    long healthyWithout(HostImage host) {
        return healthy.stream().filter(uri -> !uri.equals(host.uri())).count();
    }
}
