package io.lynse.coordinator.app.status;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.micrometer.tagged.TaggedCircuitBreakerMetrics;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.MemberLag;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnerSupervisor;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.Search;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Exports this coordinator's view of the cluster as metrics. Groups and members that are added at
 * run time are registered automatically.
 */
public final class ClusterMetrics implements MeterBinder, AutoCloseable {

    /**
     * The longest time that the background thread waits for a metadata change before it checks for
     * interruption.
     */
    private static final Duration POLL_TIMEOUT = Duration.ofMinutes(1);

    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final CircuitBreakerRegistry breakers;
    private final OwnerSupervisor owners;
    private final LeaseElector lease;
    private final PromotionStats promotions;
    private final Set<String> bound = new HashSet<>(); // accessed by one thread at a time
    private Set<String> hostedUris = Set.of(); // accessed by one thread at a time
    private volatile @Nullable Thread watcher;

    public ClusterMetrics(
            MetadataAuthority authority,
            ClusterHealth health,
            CircuitBreakerRegistry breakers,
            OwnerSupervisor owners,
            LeaseElector lease,
            PromotionStats promotions) {
        this.authority = authority;
        this.health = health;
        this.breakers = breakers;
        this.owners = owners;
        this.lease = lease;
        this.promotions = promotions;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        TaggedCircuitBreakerMetrics.ofCircuitBreakerRegistry(breakers).bindTo(registry);
        Gauge.builder("lynse.meta.epoch", authority, source -> source.image().metaEpoch())
                .register(registry);
        Gauge.builder(
                        "lynse.meta.owners",
                        authority,
                        source -> source.quorumHealth().owners().size())
                .register(registry);
        Gauge.builder(
                        "lynse.meta.owners.healthy",
                        authority,
                        source -> source.quorumHealth().healthyCount())
                .register(registry);
        Gauge.builder(
                        "lynse.meta.decides",
                        authority,
                        source -> source.quorumHealth().hasQuorum() ? 1 : 0)
                .register(registry);
        Gauge.builder(
                        "lynse.metadata.degraded",
                        owners,
                        source ->
                                source.status().isDegraded()
                                                || authority.quorumHealth().rollback() != null
                                        ? 1
                                        : 0)
                .register(registry);
        Gauge.builder(
                        "lynse.coordinator.leads",
                        lease,
                        source -> source.heldLease().isPresent() ? 1 : 0)
                .register(registry);
        Gauge.builder(
                        "lynse.lease.epoch",
                        authority,
                        source -> source.image().lease().epoch().value())
                .register(registry);
        ClusterImage first = authority.image();
        bindGroups(registry, first);
        watcher =
                Thread.ofVirtual()
                        .name("cluster-metrics")
                        .start(() -> watchMetadata(registry, first));
    }

    private void watchMetadata(MeterRegistry registry, ClusterImage first) {
        ClusterImage image = first;
        while (!Thread.currentThread().isInterrupted()) {
            image = authority.awaitLayoutChange(image, Deadline.after(POLL_TIMEOUT));
            bindGroups(registry, image);
        }
    }

    /**
     * Every move between equal nodes creates a member with a new URI. Keeping the series of removed
     * members would grow the registry without bound.
     */
    private void unbindRemovedMembers(MeterRegistry registry, ClusterImage image) {
        Set<String> current =
                image.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .map(MemberImage::uri)
                        .collect(Collectors.toSet());
        for (String uri : hostedUris) {
            if (current.contains(uri)) continue;
            Search.in(registry).tag("node", uri).meters().forEach(registry::remove);
            bound.removeIf(key -> key.endsWith(" " + uri));
        }
        hostedUris = current;
    }

    private void bindGroups(MeterRegistry registry, ClusterImage image) {
        if (image.topology() != null) unbindRemovedMembers(registry, image);
        for (ShardGroupImage group : image.openGroups()) {
            if (bound.add(group.id().value())) bindGroup(registry, group.id());
            for (MemberImage member : group.members()) {
                if (bound.add(group.id() + " " + member.uri())) {
                    bindMember(registry, group.id(), member.uri());
                }
            }
        }
    }

    private void bindGroup(MeterRegistry registry, ShardGroupId group) {
        Gauge.builder(
                        "lynse.group.epoch",
                        authority,
                        source -> source.image().group(group).epoch().value())
                .tag("group", group.value())
                .register(registry);
        Gauge.builder(
                        "lynse.group.leads",
                        health,
                        source ->
                                source.group(group).filter(GroupStatus::hasPrimary).isPresent()
                                        ? 1
                                        : 0)
                .tag("group", group.value())
                .register(registry);
        // Registered at 0, so that the first promotion shows as an increase.
        for (PromotionCause cause : PromotionCause.values()) {
            FunctionCounter.builder(
                            "lynse.promotions", promotions, source -> source.count(group, cause))
                    .tag("group", group.value())
                    .tag("cause", cause.text())
                    .register(registry);
        }
    }

    private void bindMember(MeterRegistry registry, ShardGroupId group, String uri) {
        registerMemberGauge(
                registry,
                "lynse.node.healthy",
                group,
                uri,
                statusValue(group, uri, NodeStatus::isHealthy));
        for (Transport transport : Transport.values()) {
            registerMemberGauge(
                    registry,
                    "lynse.node.transport",
                    group,
                    uri,
                    statusValue(group, uri, node -> node.transport() == transport),
                    "transport",
                    transport.toString());
        }
        for (ReplicaState state : ReplicaState.values()) {
            Gauge.builder(
                            "lynse.replica.state",
                            authority,
                            source -> isReplica(source.image(), group, uri, state) ? 1 : 0)
                    .tag("group", group.value())
                    .tag("node", uri)
                    .tag("state", state.text())
                    .register(registry);
        }
        Gauge.builder(
                        "lynse.replica.differs",
                        health,
                        source ->
                                source.hasChecksumMismatch(authority.image().group(group), uri)
                                        ? 1
                                        : 0)
                .tag("group", group.value())
                .tag("node", uri)
                .register(registry);
        registerMemberGauge(
                registry,
                "lynse.replication.lag.entries",
                group,
                uri,
                lagValue(group, uri, lag -> lag.entries()));
        registerMemberGauge(
                registry,
                "lynse.replication.lag.seconds",
                group,
                uri,
                lagValue(group, uri, lag -> lag.time().toMillis() / 1000.0));
        registerMemberGauge(
                registry,
                "lynse.replication.files.bytes.done",
                group,
                uri,
                rebuildValue(group, uri, RebuildProgress::bytesDone));
        registerMemberGauge(
                registry,
                "lynse.replication.files.bytes",
                group,
                uri,
                rebuildValue(group, uri, RebuildProgress::bytesTotal));
    }

    /**
     * Registers a gauge for the member that currently has this address. The value is NaN if it is
     * unknown or if the node has left the group. Keeping the last value of a removed node would
     * make alerts fire forever.
     */
    private static void registerMemberGauge(
            MeterRegistry registry,
            String name,
            ShardGroupId group,
            String uri,
            Supplier<Optional<Double>> value,
            String... tags) {
        Gauge.builder(name, () -> value.get().orElse(Double.NaN))
                .tag("group", group.value())
                .tag("node", uri)
                .tags(tags)
                .register(registry);
    }

    private Optional<MemberImage> member(ShardGroupId group, String uri) {
        return authority.image().group(group).members().stream()
                .filter(member -> member.uri().equals(uri))
                .findFirst();
    }

    /** Returns a 0-or-1 gauge value. It is 0 for a member that has not been probed yet. */
    private Supplier<Optional<Double>> statusValue(
            ShardGroupId group, String uri, Predicate<NodeStatus> condition) {
        return () ->
                member(group, uri)
                        .map(_ -> health.node(uri).filter(condition).isPresent() ? 1.0 : 0.0);
    }

    private Supplier<Optional<Double>> lagValue(
            ShardGroupId group, String uri, ToDoubleFunction<MemberLag> value) {
        return () ->
                member(group, uri)
                        .flatMap(member -> health.replicationLag(group, member))
                        .map(value::applyAsDouble);
    }

    private Supplier<Optional<Double>> rebuildValue(
            ShardGroupId group, String uri, ToDoubleFunction<RebuildProgress> value) {
        return () ->
                member(group, uri)
                        .flatMap(_ -> health.node(uri))
                        .map(NodeStatus::report)
                        .map(NodeReport::rebuild)
                        .map(value::applyAsDouble);
    }

    private static boolean isReplica(
            ClusterImage image, ShardGroupId group, String uri, ReplicaState state) {
        return image.durability().synchronous()
                && image.group(group).replicas().stream()
                        .anyMatch(replica ->
                                replica.member().uri().equals(uri) && replica.state() == state);
    }

    @Override
    public void close() {
        Thread running = watcher;
        if (running != null) running.interrupt();
    }
}
