package io.lynse.coordinator.app;

import io.lynse.config.settings.HealthSettings;
import io.lynse.config.settings.PlacementSettings;
import io.lynse.coordinator.admin.MinActiveMembersService;
import io.lynse.coordinator.admin.SwitchoverService;
import io.lynse.coordinator.app.controller.HostRemovalController;
import io.lynse.coordinator.app.controller.ReplicationFactorController;
import io.lynse.coordinator.app.status.HostStatusJson;
import io.lynse.coordinator.app.status.PlacementMetrics;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.placement.GroupOpener;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.placement.HostRemovalService;
import io.lynse.coordinator.placement.PlacementCollector;
import io.lynse.coordinator.placement.PlacementLoop;
import io.lynse.coordinator.placement.ReplicationFactorService;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.coordinator.stream.ClusterLogBackend;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * Adds host monitoring, placement and their routes to a {@link CoordinatorNode} in a cluster of
 * equal nodes. The coordinator's id must be the name of its host.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(PlacementSettings.class)
public class EqualNodes {

    @Bean(initMethod = "start")
    HostMonitor hostMonitor(
            MetadataAuthority authority,
            ShardClients shards,
            ClusterHealth health,
            CoordinatorSettings settings,
            PlacementSettings placement,
            HealthSettings probes) {
        return new HostMonitor(
                authority, shards, health, settings.coordinatorId(), placement, probes);
    }

    @Bean
    InitializingBean coordinatorLivenessFromHostPolls(
            LeaseElector lease,
            HostMonitor monitor,
            MetadataAuthority authority,
            ClusterHealth health) {
        Predicate<String> responds =
                name ->
                        Optional.ofNullable(authority.image().topology())
                                .map(topology -> topology.hosts().get(name))
                                .flatMap(monitor::status)
                                .filter(HostStatus::acceptsRareAnnouncements)
                                .isPresent();
        return () -> lease.useHostPolls(responds, health::isIdle);
    }

    @Bean(initMethod = "start")
    PlacementLoop placementLoop(
            HostMonitor monitor,
            MetadataAuthority authority,
            LeaseElector lease,
            LeaderCommands commands,
            ShardClients shards,
            Switchover switchover,
            GroupCalls groups,
            ClusterLogBackend logs,
            HealthSettings health,
            CoordinatorSettings settings) {
        return new PlacementLoop(
                monitor,
                lease,
                commands,
                new SwitchoverService(
                        authority,
                        lease,
                        shards,
                        switchover,
                        health.interval().multipliedBy(health.failures())),
                new MinActiveMembersService(authority, commands, shards, settings.coordinatorUri()),
                new GroupOpener(commands, groups, logs));
    }

    @Bean
    HostRemovalController hostRemovalController(
            MetadataAuthority authority,
            LeaderCommands commands,
            HostMonitor monitor,
            ShardClients shards) {
        return new HostRemovalController(
                new HostRemovalService(authority, commands, monitor, shards));
    }

    @Bean
    ReplicationFactorController replicationFactorController(
            MetadataAuthority authority,
            LeaderCommands commands,
            HostMonitor monitor,
            FormatGate gate) {
        return new ReplicationFactorController(
                new ReplicationFactorService(authority, commands, monitor, gate));
    }

    @Bean
    HostStatusJson hostStatusJson(
            HostMonitor monitor,
            MetadataAuthority authority,
            ClusterHealth health,
            LeaseElector lease) {
        return new HostStatusJson(monitor, authority, health, lease);
    }

    @Bean
    PlacementMetrics placementMetrics(HostMonitor monitor) {
        return new PlacementMetrics(monitor);
    }

    @Bean
    PlacementCollector placementCollector(HostMonitor monitor, PrometheusRegistry registry) {
        var collector = new PlacementCollector(monitor::view);
        registry.register(collector);
        return collector;
    }
}
