package io.lynse.coordinator.app;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.backend.Backend;
import io.lynse.config.settings.HealthSettings;
import io.lynse.config.settings.HttpApiSettings;
import io.lynse.config.settings.MaintenanceSettings;
import io.lynse.config.settings.RestoreSettings;
import io.lynse.coordinator.admin.AddressChangeService;
import io.lynse.coordinator.admin.ForcePromotionService;
import io.lynse.coordinator.admin.GroupService;
import io.lynse.coordinator.admin.MinActiveMembersService;
import io.lynse.coordinator.admin.ReplicaService;
import io.lynse.coordinator.admin.SwitchoverService;
import io.lynse.coordinator.app.controller.MemberController;
import io.lynse.coordinator.app.controller.OperatorController;
import io.lynse.coordinator.app.status.ClusterMetrics;
import io.lynse.coordinator.app.status.ClusterStatusController;
import io.lynse.coordinator.app.status.CoordinatorInfo;
import io.lynse.coordinator.app.status.ReadMetrics;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.collection.CollectionService;
import io.lynse.coordinator.collection.Reconciler;
import io.lynse.coordinator.collection.SwitchGate;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.database.ClusterBackend;
import io.lynse.coordinator.database.ClusterErasures;
import io.lynse.coordinator.failover.CoordinatorPeers;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.coordinator.failover.MonitorContext;
import io.lynse.coordinator.failover.MonitorScheduler;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.format.InitialLevel;
import io.lynse.coordinator.format.LevelSurvey;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.DepartedNodePruner;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.health.PendingAlarms;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnerDiscovery;
import io.lynse.coordinator.metadata.OwnerSupervisor;
import io.lynse.coordinator.metadata.SingleOwnerWarning;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.peer.PeerVersions;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.coordinator.restore.StoredFormation;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.ReadRouting;
import io.lynse.coordinator.routing.RetryTimeouts;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.transport.LocalChannels;
import io.lynse.coordinator.upload.ClusterBackupSource;
import io.lynse.coordinator.upload.ImageUploader;
import io.lynse.coordinator.write.WriteService;
import io.lynse.http.app.BootFeatures;
import io.lynse.http.app.HttpApi;
import io.lynse.http.app.ServiceInfo;
import io.lynse.http.backup.BackupRoutes;
import io.lynse.http.erasure.ErasureRoutes;
import io.lynse.loki.LokiRoutes;
import io.lynse.maintenance.backup.BackupSource;
import io.lynse.maintenance.compaction.CollectionSurvey;
import io.lynse.maintenance.compaction.CompactionLoop;
import io.lynse.maintenance.compaction.RowExpiry;
import io.lynse.maintenance.erasure.ErasureTarget;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.HybridClock;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.shippers.ShipperRoutes;
import io.lynse.shippers.syslog.SyslogBeans;
import io.lynse.snapshots.SnapshotService;
import io.lynse.tls.Tls;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.UUID;

/**
 * Builds the object graph of a coordinator.
 *
 * <p>To start a coordinator in a test's JVM, call {@link #start} with a {@code SpringApplication}
 * of this class and {@code server.port=0}. The assigned port is the property {@code
 * local.server.port}.
 */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(HealthSettings.class)
@Import({
    BootFeatures.class,
    ShipperRoutes.class,
    SyslogBeans.class,
    HttpApi.class,
    LokiRoutes.class,
    BackupRoutes.class,
    ErasureRoutes.class,
    CoordinatorOverview.class,
    CoordinatorHealth.class,
    CoordinatorPeering.class,
    CoordinatorQdrant.class,
    CoordinatorResharding.class,
    CoordinatorReads.class,
    CoordinatorRestores.class,
    CoordinatorStreams.class,
    CoordinatorUploads.class
})
public class CoordinatorNode {

    private static final Logger log = LoggerFactory.getLogger(CoordinatorNode.class);

    /** The expected upper bound for a node restart or a failover. */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration OWNER_CHECK_INTERVAL = Duration.ofSeconds(2);

    /**
     * Starts the coordinator.
     *
     * @throws RuntimeException if startup fails; see {@link CoordinatorStartupFailure#explain}
     */
    public static ConfigurableApplicationContext start(
            SpringApplication application, CoordinatorSettings settings) {
        application.addInitializers(context ->
                context.getBeanFactory().registerSingleton("coordinatorSettings", settings));
        return application.run();
    }

    /**
     * The metadata authority closes this file, because it writes to the file until it shuts down.
     */
    @Bean(destroyMethod = "")
    StateFile cache(CoordinatorSettings settings) {
        return StateFile.open(settings.statePath());
    }

    @Bean
    MetadataAuthority authority(
            CoordinatorSettings settings,
            StateFile cache,
            ShardClients shards,
            ConfiguredStore store,
            RestoreSettings restore) {
        try {
            var owners =
                    new OwnerDiscovery(
                                    settings.cluster(),
                                    settings.owners(),
                                    randomId(),
                                    node -> shards.at(node.uri()).owner())
                            .formingFrom(
                                    new StoredFormation(
                                            settings.cluster(),
                                            store,
                                            restore,
                                            initialLevel(settings, shards)));
            return StartupInterrupter.runInterruptibly(
                    () -> owners.connect(cache, Deadline.after(settings.ownersWait())));
        } catch (RuntimeException failure) {
            cache.close();
            throw failure;
        }
    }

    private static InitialLevel initialLevel(CoordinatorSettings settings, ShardClients shards) {
        var nodes = new ArrayList<>(settings.cluster().nodes());
        nodes.addAll(settings.owners());
        boolean equalNodes = settings.cluster().hostLayout() != null;
        return new InitialLevel(() -> LevelSurvey.take(nodes, equalNodes, shards));
    }

    @Bean
    ShardClients shardClients(
            CoordinatorSettings settings, Tls tls, ObjectProvider<LocalChannels> local) {
        return ShardClients.create(settings.shardKeys().own(), tls, local.getIfAvailable());
    }

    @Bean
    CircuitBreakerRegistry breakers(HealthSettings health) {
        return NodeBreaker.registry(health.failures());
    }

    @Bean
    ClusterHealth clusterHealth() {
        return new ClusterHealth();
    }

    @Bean
    DepartedNodePruner departedNodePruner(
            MetadataAuthority authority, ShardClients shards, ClusterHealth clusterHealth) {
        return new DepartedNodePruner(authority, shards, clusterHealth);
    }

    @Bean
    PendingAlarms alarms(ClusterHealth clusterHealth) {
        return new PendingAlarms(clusterHealth);
    }

    @Bean
    HybridClock clock() {
        return new HybridClock(System::currentTimeMillis);
    }

    @Bean
    GroupCalls groupCalls(
            MetadataAuthority authority,
            ShardClients shards,
            PendingAlarms alarms,
            HealthSettings health,
            ReadRouting reads) {
        return new GroupCalls(
                authority,
                shards,
                alarms,
                RetryTimeouts.of(health.interval(), health.failures(), RESTART_TIMEOUT),
                reads);
    }

    @Bean
    FormatGate formatGate(MetadataAuthority authority, ClusterHealth health, ShardClients shards) {
        return new FormatGate(
                authority,
                health,
                (owner, deadline) -> shards.at(owner.uri()).owner().formatLevel(deadline));
    }

    @Bean
    PromotionStats promotions() {
        return new PromotionStats();
    }

    @Bean
    Switchover switchover(
            MetadataAuthority authority,
            ShardClients shards,
            PromotionStats promotions,
            CoordinatorSettings settings) {
        return new Switchover(authority, shards, promotions, settings.coordinatorUri());
    }

    @Bean(initMethod = "start")
    MonitorScheduler monitorScheduler(
            MetadataAuthority authority,
            LeaseElector lease,
            CoordinatorPeers peers,
            ShardClients shards,
            Switchover switchover,
            PromotionStats promotions,
            CircuitBreakerRegistry breakers,
            ClusterHealth clusterHealth,
            HybridClock clock,
            PendingAlarms alarms,
            GroupCalls groups,
            FormatGate gate,
            HealthSettings health,
            CoordinatorSettings settings,
            Tls tls) {
        shards.onConnectionLost(alarms::reportNode);
        return new MonitorScheduler(
                new MonitorContext(
                        authority,
                        lease,
                        peers,
                        NodeProbe.over(shards, tls),
                        switchover,
                        promotions,
                        clusterHealth,
                        clock,
                        alarms,
                        settings.coordinatorUri(),
                        health.interval().multipliedBy(health.failures())),
                breakers,
                new Reconciler(authority, lease, groups, alarms, gate),
                new GroupMonitorCore.Settings(
                        health.interval(), health.fastFailover(), health.requireWitness()));
    }

    @Bean
    Backend backend(
            MetadataAuthority authority,
            LeaderCommands commands,
            GroupCalls groups,
            PendingAlarms alarms,
            ClusterHealth health,
            UnknownShardMonitor unknownShards,
            FormatGate gate,
            ImageUploader images,
            SwitchGate switches,
            HttpApiSettings api,
            HybridClock clock) {
        var catalog = new CatalogLookup(authority);
        return ClusterBackend.create(
                authority,
                catalog,
                new CollectionService(
                        authority,
                        commands,
                        catalog,
                        groups,
                        switches,
                        alarms,
                        gate,
                        health::outdatedMetadataReason,
                        health::requireRoomForCollection,
                        unknownShards,
                        CoordinatorNode::randomId,
                        images.hasStore() ? images::storeNow : null),
                new WriteService(authority, groups, clock, CoordinatorNode::randomId),
                groups,
                gate,
                api.maxCollectionVectors());
    }

    @Bean(initMethod = "start")
    CompactionLoop compactionLoop(
            @Qualifier("backend") Backend backend,
            CollectionSurvey survey,
            LeaseElector lease,
            SnapshotService snapshots,
            LogSettingsService settings,
            MaintenanceSettings maintenance,
            MeterRegistry registry) {
        return new CompactionLoop(
                backend.catalog(),
                backend.reads(),
                backend.maintenance(),
                survey,
                new RowExpiry(
                        backend.catalog(),
                        backend.reads(),
                        backend.filters(),
                        survey,
                        settings::rowExpiryTime,
                        InstantSource.system(),
                        registry),
                () -> lease.heldLease().isPresent() && snapshots.isIdle(),
                maintenance.compactionInterval());
    }

    @Bean
    ServiceInfo serviceInfo(
            CoordinatorSettings settings,
            MetadataAuthority authority,
            ClusterHealth health,
            RestoreService restores) {
        return new CoordinatorInfo(
                settings.coordinatorId(), authority, health, restores::isRestoringCluster);
    }

    @Bean(initMethod = "start")
    OwnerSupervisor ownerController(
            MetadataAuthority authority,
            LeaseElector lease,
            ShardClients shards,
            CoordinatorSettings settings) {
        SingleOwnerWarning.of(
                        authority.image(),
                        authority.quorumHealth().addresses(),
                        settings.coordinatorUri())
                .ifPresent(log::warn);
        return new OwnerSupervisor(
                authority::image,
                settings.owners(),
                settings.cluster().nodes(),
                node -> shards.at(node.uri()).owner(),
                lease::heldLease,
                OWNER_CHECK_INTERVAL);
    }

    @Bean
    ClusterStatusController clusterController(
            CoordinatorSettings settings,
            MetadataAuthority authority,
            ClusterHealth health,
            LeaseElector lease,
            OwnerSupervisor owners,
            PeerVersions versions) {
        return new ClusterStatusController(settings, authority, health, lease, owners, versions);
    }

    @Bean
    OperatorController operatorController(
            OwnerSupervisor owners,
            MetadataAuthority authority,
            LeaderCommands commands,
            ShardClients shards,
            CoordinatorSettings settings) {
        return new OperatorController(
                owners,
                new GroupService(authority, commands, shards),
                new MinActiveMembersService(
                        authority, commands, shards, settings.coordinatorUri()));
    }

    @Bean
    MemberController memberController(
            MetadataAuthority authority,
            LeaseElector lease,
            LeaderCommands commands,
            ShardClients shards,
            Switchover switchover,
            PromotionStats promotions,
            HealthSettings health,
            CoordinatorSettings settings) {
        return new MemberController(
                new SwitchoverService(
                        authority,
                        lease,
                        shards,
                        switchover,
                        health.interval().multipliedBy(health.failures())),
                new ReplicaService(authority, commands, shards),
                new AddressChangeService(authority, commands, shards, promotions),
                new ForcePromotionService(
                        authority, commands, shards, promotions, settings.coordinatorUri()));
    }

    @Bean
    ClusterMetrics clusterMetrics(
            MetadataAuthority authority,
            ClusterHealth health,
            CircuitBreakerRegistry breakers,
            OwnerSupervisor owners,
            LeaseElector lease,
            PromotionStats promotions) {
        return new ClusterMetrics(authority, health, breakers, owners, lease, promotions);
    }

    @Bean
    ErasureTarget erasureTarget(
            MetadataAuthority authority, GroupCalls groups, ShardClients shards) {
        return new ClusterErasures(new CatalogLookup(authority), groups, shards);
    }

    @Bean
    BackupSource backupSource(
            MetadataAuthority authority,
            LeaseElector lease,
            GroupCalls groups,
            ImageUploader images,
            SwitchGate switches) {
        return new ClusterBackupSource(authority, lease, groups, images, switches);
    }

    @Bean
    ReadMetrics readMetrics(GroupCalls groups) {
        return new ReadMetrics(groups.readCounts());
    }

    private static byte[] randomId() {
        UUID id = UUID.randomUUID();
        return ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }
}
