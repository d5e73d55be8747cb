package io.lynse.metadata;

import io.lynse.model.cluster.HostRole;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The hosts of a cluster of equal nodes. The members' URIs say which host runs which member.
 *
 * @param replicationFactor the target number of members per group, including the primary
 * @param seeds the seed list with which the cluster was formed
 * @param nextSerial the serial of the next member; serials are never reused
 * @param hosts the hosts by name
 * @param raisesMinimum whether the replication factor was raised from 1, and {@code
 *     min_active_members} has still to follow
 * @param growth null if the number of shard groups is fixed
 */
public record Topology(
        int replicationFactor,
        List<String> seeds,
        long nextSerial,
        NavigableMap<String, HostImage> hosts,
        boolean raisesMinimum,
        @Nullable Growth growth) {

    /** The maximum number of hosts. It bounds the size of the image. */
    public static final int HOSTS_MAX = 1024;

    public Topology {
        if (replicationFactor < 1 || replicationFactor > Decision.REPLICAS_MAX + 1) {
            throw new IllegalArgumentException(
                    "replication_factor must be between 1 and "
                            + (Decision.REPLICAS_MAX + 1)
                            + ": "
                            + replicationFactor);
        }
        if (nextSerial < 0) {
            throw new IllegalArgumentException("next_serial must not be negative: " + nextSerial);
        }
        seeds = List.copyOf(seeds);
        hosts = Collections.unmodifiableNavigableMap(new TreeMap<>(hosts));
    }

    /**
     * Returns a topology with the given hosts.
     *
     * @throws IllegalArgumentException if two hosts have the same name
     */
    public static Topology of(
            int replicationFactor,
            List<String> seeds,
            long nextSerial,
            Collection<HostImage> hosts) {
        var byName = new TreeMap<String, HostImage>();
        for (HostImage host : hosts) {
            HostImage other = byName.put(host.name(), host);
            if (other != null) {
                throw new IllegalArgumentException(
                        "the nodes at %s and %s are both named %s: give each node its own cluster.node_id"
                                .formatted(other.uri(), host.uri(), host.name()));
            }
        }
        return new Topology(replicationFactor, seeds, nextSerial, byName, false, null);
    }

    /** Returns the host that runs a member. A host's own URI also finds that host. */
    public Optional<HostImage> hostOf(String memberUri) {
        for (HostImage host : hosts.values()) {
            if (host.hosts(memberUri) || host.uri().equals(memberUri)) return Optional.of(host);
        }
        return Optional.empty();
    }

    /** Returns the hosts that have a role, sorted by name. */
    public List<HostImage> hostsWith(HostRole role) {
        return hosts.values().stream().filter(host -> host.has(role)).toList();
    }

    /** Returns this topology with another replication factor and {@link #raisesMinimum}. */
    public Topology withReplication(int factor, boolean raises) {
        return new Topology(factor, seeds, nextSerial, hosts, raises, growth);
    }

    public Topology withGrowth(@Nullable Growth next) {
        return new Topology(replicationFactor, seeds, nextSerial, hosts, raisesMinimum, next);
    }

    Topology withHost(HostImage host) {
        var changed = new TreeMap<>(hosts);
        changed.put(host.name(), host);
        return new Topology(replicationFactor, seeds, nextSerial, changed, raisesMinimum, growth);
    }

    Topology withoutHost(String name) {
        var remaining = new TreeMap<>(hosts);
        remaining.remove(name);
        return new Topology(replicationFactor, seeds, nextSerial, remaining, raisesMinimum, growth);
    }

    Topology withNextSerial(long next) {
        return new Topology(replicationFactor, seeds, next, hosts, raisesMinimum, growth);
    }
}
