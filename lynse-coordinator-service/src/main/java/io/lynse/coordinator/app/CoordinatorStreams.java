package io.lynse.coordinator.app;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.stream.ClusterLogBackend;
import io.lynse.http.logs.LogApiSettings;
import io.lynse.http.shards.RetentionLoop;
import io.lynse.http.shards.StreamCensus;
import io.lynse.http.shards.StreamSizes;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds log streams to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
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
    RetentionLoop retentionLoop(ClusterLogBackend backend, LogApiSettings logs) {
        return new RetentionLoop(
                backend, StreamSizes.byQuery(), logs.retention(), System::currentTimeMillis);
    }

    @Bean
    ClusterSummaryController clusterSummaryController(
            MetadataAuthority authority,
            ClusterHealth health,
            ClusterLogBackend backend,
            LogApiSettings logs,
            RestoreService restores,
            ObjectProvider<HostStatusJson> hosts) {
        var census =
                new StreamCensus(
                        backend::shards,
                        backend::isAvailable,
                        StreamSizes.byQuery(),
                        logs.partitionCount());
        return new ClusterSummaryController(
                authority, health, restores, census, hosts.getIfAvailable());
    }
}
