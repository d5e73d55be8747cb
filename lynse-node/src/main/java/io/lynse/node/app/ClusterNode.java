package io.lynse.node.app;

import io.lynse.config.definition.HostPort;
import io.lynse.config.settings.ClusterBlock;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.config.settings.PlacementSettings;
import io.lynse.config.settings.ShardSettings;
import io.lynse.coordinator.app.CoordinatorNode;
import io.lynse.coordinator.app.EqualNodes;
import io.lynse.coordinator.app.StartupInterrupter;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.formation.HostBootstrap;
import io.lynse.coordinator.formation.LocalHost;
import io.lynse.coordinator.formation.SecondClusterMonitor;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.peer.SettingsReportJson;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.transport.LocalChannels;
import io.lynse.coordinator.stream.ClusterSavedObjects;
import io.lynse.http.app.HttpApi;
import io.lynse.http.app.RequestBudgets;
import io.lynse.http.app.ServiceInfo;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.request.Deadline;
import io.lynse.net.NodeHostName;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.shard.app.MemberSettingsFactory;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.host.HostSettings;
import io.lynse.shard.host.ReplicaHost;
import io.lynse.shard.member.MemberSettings;
import io.lynse.shard.metrics.IndexMetrics;
import io.lynse.tls.Tls;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AbstractDependsOnBeanFactoryPostProcessor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.ContextClosedEvent;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Builds the object graph of an equal node: a coordinator plus a {@link ReplicaHost}.
 *
 * <p>The dependencies give the start order: open the cluster port, find the seeds, load the
 * metadata, register, create the members, and then start the coordinator's monitors and HTTP. On
 * SIGTERM, the primaries hand over, the coordinator releases its lease, HTTP drains, and the host
 * closes last.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(ShardSettings.class)
@Import({CoordinatorNode.class, EqualNodes.class})
class ClusterNode {

    /** Nodes start in any order, so only SIGTERM ends the wait for the seeds. */
    private static final Duration UNLIMITED = Duration.ofDays(3650);

    /** This text appears on an unauthenticated route, so only the log names the clusters. */
    private static final String SECOND_CLUSTER =
            "belongs to a second cluster, while another running cluster lists its address; keep its"
                    + " data_dir, and see its log for how to merge the data";

    @Bean
    MemberSettings memberSettings(ShardSettings shard, LogApiSettings logs, ConfiguredStore store) {
        return new MemberSettingsFactory(shard).members(logs, store);
    }

    @Bean
    ReplicaHost replicaHost(
            ClusterNodeSettings node,
            ShardSettings shard,
            PlacementSettings placement,
            MemberSettings members,
            Tls tls,
            RequestBudgets budgets) {
        ClusterBlock cluster = node.cluster();
        return ReplicaHost.start(
                new HostSettings(
                        node.dataDir(),
                        cluster.nodeId(),
                        node.bindHost(),
                        cluster.grpcPort(),
                        cluster.seeds(),
                        cluster.roles(),
                        cluster.zone(),
                        cluster.fixedGroups(),
                        cluster.replicationFactor()),
                members,
                new Credentials(
                        node.nodeKeys(),
                        tls,
                        new NodeHostName(shard.hostName()),
                        placement.resolveMachine()),
                budgets);
    }

    @Bean
    InitializingBean settingsInNodeReport(ReplicaHost host, LogSettingsService settings) {
        Supplier<String> json =
                () ->
                        new String(
                                SettingsReportJson.encode(settings.report()),
                                StandardCharsets.UTF_8);
        return () -> host.offerSettingsReport(json);
    }

    @Bean
    IndexMetrics indexMetrics(ReplicaHost host, PrometheusRegistry registry) {
        IndexMetrics metrics = host.indexMetrics();
        registry.register(metrics);
        return metrics;
    }

    @Bean
    HostBootstrap.Result bootstrap(ClusterNodeSettings node, ReplicaHost host, Tls tls) {
        host.offerCache(() -> StateFile.peek(node.statePath()));
        ClusterBlock cluster = node.cluster();
        var local =
                new LocalHost(
                        cluster.nodeId(),
                        host.nodeId(),
                        host.clusterId().orElse(null),
                        cluster.grpcPort(),
                        tls.hasCertificate(),
                        cluster.advertise(),
                        cluster.seeds(),
                        cluster.roles(),
                        cluster.zone(),
                        cluster.fixedGroups(),
                        cluster.replicationFactor(),
                        node.statePath());
        // The coordinator's own clients do not exist yet, because they depend on this result.
        try (ShardClients clients = ShardClients.overNetwork(node.nodeKeys().own(), tls)) {
            return StartupInterrupter.runInterruptibly(
                    () -> HostBootstrap.resolve(local, clients, Deadline.after(UNLIMITED)));
        }
    }

    @Bean
    LocalChannels localChannels(ReplicaHost host, HostBootstrap.Result bootstrap) {
        return new LocalChannels(
                NodeAddress.parse(bootstrap.self().uri()),
                host.server()::localChannel,
                host.server()::queryEvents,
                host.server()::rows,
                host.server()::searches);
    }

    @Bean
    CoordinatorSettings coordinatorSettings(
            ClusterNodeSettings node, HostBootstrap.Result bootstrap) {
        HostedUri self = HostedUri.parse(bootstrap.self().uri()).orElseThrow();
        return new CoordinatorSettings(
                bootstrap.cluster(),
                node.statePath(),
                node.nodeKeys(),
                node.cluster().nodeId(),
                (self.secure() ? "https://" : "http://")
                        + new HostPort(self.host(), node.httpPort()),
                node.lease(),
                bootstrap.owners(),
                UNLIMITED);
    }

    @Bean(initMethod = "start")
    MemberReconciler memberReconciler(
            ReplicaHost host,
            HostBootstrap.Result bootstrap,
            MetadataAuthority authority,
            ClusterNodeSettings node) {
        return StartupInterrupter.runInterruptibly(() -> {
            HostBootstrap.register(bootstrap.self(), authority, Deadline.after(UNLIMITED));
            HostBootstrap.warnOfUnusedFactor(node.cluster().replicationFactor(), authority.image());
            return new MemberReconciler(authority, host);
        });
    }

    /** Depends on the members, so that it closes after the HTTP server and can still probe them. */
    @Bean(initMethod = "start")
    @DependsOn("memberReconciler")
    SecondClusterMonitor secondClusterMonitor(
            HostBootstrap.Result bootstrap,
            MetadataAuthority authority,
            ShardClients shards,
            ClusterSavedObjects savedObjects,
            HostMonitor hosts,
            ClusterNodeSettings node) {
        return new SecondClusterMonitor(
                bootstrap.self(), authority, shards, savedObjects, hosts::status, node.dataDir());
    }

    /** Runs after the API key check, because the rejection names both clusters. */
    @Bean
    FilterRegistrationBean<SecondClusterFilter> secondClusterFilter(SecondClusterMonitor monitor) {
        var registration = new FilterRegistrationBean<>(new SecondClusterFilter(monitor::conflict));
        registration.setOrder(HttpApi.FILTERS_END - 1);
        registration.addUrlPatterns("/*");
        return registration;
    }

    /** Delays the lease and the monitors, which depend on it, until this host's members exist. */
    @Bean
    static BeanFactoryPostProcessor leaseAfterMembers() {
        return new AbstractDependsOnBeanFactoryPostProcessor(
                LeaseElector.class, "memberReconciler") {};
    }

    @Bean
    @Primary
    ClusterNodeInfo clusterNodeInfo(
            @Qualifier("serviceInfo") ServiceInfo coordinator,
            HostBootstrap.Result bootstrap,
            MetadataAuthority authority,
            MemberReconciler members,
            SecondClusterMonitor secondCluster,
            ReplicaHost host) {
        return new ClusterNodeInfo(
                coordinator,
                bootstrap.self(),
                authority::image,
                () ->
                        members.notReadyReason()
                                .or(() -> secondCluster.conflict().map(_ -> SECOND_CLUSTER)),
                host::deletionsSuspended,
                host::hasOwnerFailed);
    }

    /**
     * Spring publishes this event before it stops any lifecycle bean. A switchover needs the lease
     * holder, which may be this node.
     */
    @Bean
    ApplicationListener<ContextClosedEvent> handOver(
            ReplicaHost host, ClusterNodeInfo info, HostMonitor hosts) {
        return _ -> {
            info.markStopping();
            host.drain(hosts.stopNotice());
        };
    }

    /** Runs after the API key check and before a request is forwarded. */
    @Bean
    FilterRegistrationBean<RoleFilter> roleFilter(ClusterNodeSettings node) {
        var registration = new FilterRegistrationBean<>(new RoleFilter(node.cluster().nodeId()));
        registration.setOrder(HttpApi.FILTERS_END - 1);
        registration.addUrlPatterns("/*");
        registration.setEnabled(!RoleFilter.servesData(node.cluster().roles()));
        return registration;
    }
}
