package io.lynse.coordinator.app;

import io.lynse.alerts.AlertLoop;
import io.lynse.backend.health.CredentialProblems;
import io.lynse.backend.health.HealthReport;
import io.lynse.backend.health.LayoutCapacities;
import io.lynse.backend.health.MemoryProblems;
import io.lynse.backend.health.StorageProblems;
import io.lynse.backend.health.TaskProblems;
import io.lynse.coordinator.app.controller.UnknownShardController;
import io.lynse.coordinator.app.status.ClusterStatusController;
import io.lynse.coordinator.app.status.ClusterUploads;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.diagnosis.ClusterObserver;
import io.lynse.coordinator.health.ClusterCapacities;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnerSupervisor;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.reshard.IncompleteShardMonitor;
import io.lynse.coordinator.reshard.ReshardingOverview;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.files.FileDescriptors;
import io.lynse.http.health.CapacityBeans;
import io.lynse.http.health.CapacityMonitor;
import io.lynse.http.health.HealthController;
import io.lynse.http.health.ListenerFailures;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.memory.MemoryPool;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/** Adds the health route to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
@Import(CapacityBeans.class)
class CoordinatorHealth {

    @Bean
    Gauge differingKeysGauge(LogSettingsService logSettings, MeterRegistry registry) {
        return Gauge.builder(
                        "lynse.api.keys.differ",
                        () ->
                                CredentialProblems.differingKeys(logSettings.credentials())
                                                .isPresent()
                                        ? 1
                                        : 0)
                .register(registry);
    }

    @Bean
    LayoutCapacities layoutCapacities(MetadataAuthority authority, ClusterHealth health) {
        return new ClusterCapacities(authority::image, health);
    }

    @Bean
    HealthController healthController(
            CoordinatorSettings settings,
            MetadataAuthority authority,
            ClusterHealth health,
            OwnerSupervisor owners,
            ClusterStatusController status,
            RestoreService restores,
            LogSettingsService logSettings,
            AlertLoop alerts,
            ReshardingOverview reshardings,
            IncompleteShardMonitor incompleteShards,
            UnknownShardMonitor unknownShards,
            ListenerFailures listeners,
            CapacityMonitor capacities,
            ObjectProvider<HostMonitor> hosts) {
        HostMonitor monitor = hosts.getIfAvailable();
        String name = monitor == null ? "this coordinator" : settings.coordinatorId();
        var observer = new ClusterObserver(name, authority, health, owners::machines, monitor);
        return new HealthController(() -> {
            var reported = new ArrayList<>(status.metadataProblems());
            reported.addAll(ClusterUploads.problems(authority.image(), health));
            // An equal node's members already report the version of its coordinator.
            HealthReport report =
                    observer.diagnose(
                            reported,
                            restores.progress().orElse(null),
                            monitor == null ? status.peerVersions() : Map.of());
            report = reshardings.addProblems(report, authority.image());
            report = incompleteShards.addProblems(report);
            report = unknownShards.addProblems(report);
            report = TaskProblems.addTo(report, logSettings.taskFailures());
            var credentials = new HashMap<>(observer.memberCredentials());
            credentials.putAll(logSettings.credentials());
            report = CredentialProblems.addTo(report, credentials, Instant.now());
            report = capacities.addProblems(report);
            report =
                    MemoryProblems.addTo(
                            report, name, MemoryPool.ofThisProcess().limits().warnings());
            if (FileDescriptors.areExhausted())
                report = StorageProblems.addTooManyOpenFiles(report);
            return listeners.addProblems(
                    alerts.addProblems(logSettings.status().addProblems(report)));
        });
    }

    @Bean(initMethod = "start")
    UnknownShardMonitor unknownShardMonitor(
            MetadataAuthority authority,
            LeaderCommands commands,
            ClusterHealth health,
            GroupCalls groups,
            FailureReports failureReports) {
        return new UnknownShardMonitor(authority, commands, health, groups, failureReports);
    }

    @Bean
    UnknownShardController unknownShardController(UnknownShardMonitor shards) {
        return new UnknownShardController(shards);
    }
}
