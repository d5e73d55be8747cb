package io.lynse.coordinator.app;

import io.lynse.alerts.AlertLoop;
import io.lynse.backend.status.StreamCensus;
import io.lynse.backend.status.StreamSizes;
import io.lynse.backend.status.Upgrade;
import io.lynse.config.settings.AlertSettings;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.coordinator.app.status.ClusterSummaryController;
import io.lynse.coordinator.app.status.HostStatusJson;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.peer.HttpPeers;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.reshard.IncompleteShardMonitor;
import io.lynse.coordinator.reshard.ReshardingOverview;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.stream.ClusterLogBackend;
import io.lynse.coordinator.stream.ClusterLogDeployment;
import io.lynse.coordinator.stream.ClusterSavedObjects;
import io.lynse.http.alert.AlertRoutes;
import io.lynse.http.auth.CredentialFiles;
import io.lynse.http.retention.DropStreamController;
import io.lynse.http.retention.RetentionController;
import io.lynse.http.saved.SavedObjectRoutes;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.maintenance.retention.RetentionLoop;
import io.lynse.maintenance.retention.RuleLoop;
import io.lynse.maintenance.retention.StreamDrops;
import io.lynse.model.version.FormatLevel;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import java.nio.file.Path;
import java.util.Optional;

/** Adds log streams to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
@Import({SavedObjectRoutes.class, AlertRoutes.class})
class CoordinatorStreams {
    @Bean
    ClusterLogBackend logBackend(
            MetadataAuthority authority,
            GroupCalls groups,
            ClusterHealth health,
            LeaseElector lease,
            FormatGate gate,
            LogApiSettings logs) {
        return new ClusterLogBackend(
                authority, groups, health, lease, gate, logs.flushThreshold().toBytes());
    }

    @Bean(initMethod = "start")
    LogSettingsService logSettingsService(
            MetadataAuthority authority,
            LeaseElector lease,
            ClusterHealth health,
            HttpPeers peers,
            Optional<HostMonitor> hosts,
            ClusterLogBackend backend,
            RestoreService restores,
            CoordinatorSettings settings,
            CredentialFiles credentials,
            LogApiSettings logs) {
        Path cache = settings.statePath();
        return new LogSettingsService(
                new ClusterLogDeployment(
                        authority,
                        lease,
                        health,
                        peers,
                        name -> hosts.flatMap(monitor -> monitor.settingsOf(name)),
                        backend,
                        restores),
                settings.coordinatorId(),
                logs,
                credentials::status,
                cache.resolveSibling(cache.getFileName() + ".clock"));
    }

    @Bean
    ClusterSavedObjects savedObjectStorage(
            MetadataAuthority authority, GroupCalls groups, FormatGate gate) {
        return new ClusterSavedObjects(authority, groups, gate);
    }

    /** Below the format level of saved objects, only logs or a destination start the polling. */
    @Bean
    AlertLoop.RoleSource alertRole(
            LeaseElector lease,
            RestoreService restores,
            MetadataAuthority authority,
            ClusterHealth health,
            AlertSettings settings) {
        return new AlertLoop.RoleSource() {
            @Override
            public AlertLoop.Role role() {
                boolean used =
                        settings.hasDestination()
                                || health.hasStreams()
                                || authority.image().formatLevel()
                                        >= FormatLevel.LOG_LIFECYCLE.number();
                if (!used || restores.progress().isPresent()) return AlertLoop.Role.NONE;
                return lease.heldLease().isPresent()
                        ? AlertLoop.Role.LEADER
                        : AlertLoop.Role.STANDBY;
            }

            @Override
            public boolean isStoreIdle() {
                return health.isIdle();
            }
        };
    }

    @Bean
    RetentionController retentionController(LogSettingsService settings) {
        return new RetentionController(settings);
    }

    @Bean
    DropStreamController dropStreamController(ClusterLogBackend backend) {
        return new DropStreamController(new StreamDrops(backend));
    }

    @Bean(initMethod = "start")
    RetentionLoop retentionLoop(ClusterLogBackend backend, LogSettingsService settings) {
        return new RetentionLoop(backend, settings);
    }

    @Bean(initMethod = "start")
    RuleLoop ruleLoop(ClusterLogBackend backend, LogSettingsService settings) {
        return new RuleLoop(backend, settings);
    }

    @Bean
    ClusterSummaryController clusterSummaryController(
            MetadataAuthority authority,
            ClusterHealth health,
            ClusterLogBackend backend,
            LogSettingsService settings,
            RestoreService restores,
            ReshardingOverview reshardings,
            Upgrade upgrade,
            IncompleteShardMonitor incompleteShards,
            UnknownShardMonitor unknownShards,
            ObjectProvider<HostStatusJson> hosts) {
        var census =
                new StreamCensus(
                        backend::shards,
                        backend::isAvailable,
                        StreamSizes.byQuery(),
                        () -> settings.current().partitionCount());
        return new ClusterSummaryController(
                authority,
                health,
                restores,
                census,
                settings,
                upgrade,
                reshardings,
                incompleteShards,
                unknownShards,
                hosts.getIfAvailable());
    }
}
