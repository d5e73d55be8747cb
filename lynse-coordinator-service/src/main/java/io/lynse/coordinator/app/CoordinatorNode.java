package io.lynse.coordinator.app;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.collection.Catalog;
import io.lynse.coordinator.collection.CollectionService;
import io.lynse.coordinator.collection.Reconciler;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.database.ClusterBackend;
import io.lynse.coordinator.failover.Promotions;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.health.Alarms;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupWatch;
import io.lynse.coordinator.health.Heartbeat;
import io.lynse.coordinator.health.KeeperMeans;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.health.Peers;
import io.lynse.coordinator.lease.LeaseKeeper;
import io.lynse.coordinator.lease.LedCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.Owners;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.operate.ActiveMinimum;
import io.lynse.coordinator.operate.ForcedPromoter;
import io.lynse.coordinator.operate.GroupMembers;
import io.lynse.coordinator.operate.GroupService;
import io.lynse.coordinator.operate.MovedMembers;
import io.lynse.coordinator.operate.PlannedSwitchover;
import io.lynse.coordinator.owners.OwnerKeeper;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.Patience;
import io.lynse.coordinator.search.ReadService;
import io.lynse.coordinator.search.SearchService;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.write.WriteService;
import io.lynse.http.app.HttpApi;
import io.lynse.http.app.ServiceFace;
import io.lynse.http.backend.Backend;
import io.lynse.http.tls.Tls;
import io.lynse.model.Deadline;
import io.lynse.model.HybridClock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Builds the object graph of a coordinator.
 *
 * <p>To start a coordinator in a test's JVM, call {@link #start} with a {@code SpringApplication} of this class and {@code server.port=0}. The assigned port is the property {@code local.server.port}.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableConfigurationProperties(HealthSettings.class)
@Import({HttpApi.class, Coordination.class})
public class CoordinatorNode {

    /** The expected upper bound for a node restart or a failover. */
    private static final Duration RESTART = Duration.ofSeconds(15);

    private static final Duration OWNERS_INTERVAL = Duration.ofSeconds(2);

    /**
     * Starts the coordinator.
     *
     * @throws RuntimeException if startup fails; see {@link StartupFailure#explain}
     */
    public static ConfigurableApplicationContext start(SpringApplication application, CoordinatorSettings settings) {
        application.addInitializers(context -> context.getBeanFactory().registerSingleton("coordinatorSettings", settings));
        return application.run();
    }

    /** The metadata authority closes this file, because it writes to the file until it shuts down. */
    @Bean(destroyMethod = "")
    StateFile cache(CoordinatorSettings settings) {
        return StateFile.open(settings.statePath());
    }

    @Bean
    MetadataAuthority authority(CoordinatorSettings settings, StateFile cache, ShardClients shards) {
        try {
            var owners = new Owners(settings.cluster(), settings.owners(), randomId(), node -> shards.at(node.uri()).owner());
            return StartInterruption.onShutdown(() -> owners.authority(cache, Deadline.after(settings.ownersWait())));
        } catch (RuntimeException noCluster) {
            cache.close();
            throw noCluster;
        }
    }

    @Bean
    ShardClients shardClients(CoordinatorSettings settings, Tls tls) {
        return ShardClients.overNetwork(settings.shardKeys().own(), tls);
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
    Alarms alarms(ClusterHealth clusterHealth) {
        return new Alarms(clusterHealth);
    }

    @Bean
    HybridClock clock() {
        return new HybridClock(System::currentTimeMillis);
    }

    @Bean
    GroupCalls groupCalls(MetadataAuthority authority, ShardClients shards, Alarms alarms, HealthSettings health) {
        return new GroupCalls(authority, shards, alarms, Patience.of(health.interval(), health.failures(), RESTART));
    }

    @Bean
    Promotions promotions() {
        return new Promotions();
    }

    @Bean
    Switchover switchover(MetadataAuthority authority, ShardClients shards, Promotions promotions, CoordinatorSettings settings) {
        return new Switchover(authority, shards, promotions, settings.coordinatorUri());
    }

    @Bean(initMethod = "start")
    Heartbeat heartbeat(
            MetadataAuthority authority,
            LeaseKeeper lease,
            Peers peers,
            ShardClients shards,
            Switchover switchover,
            Promotions promotions,
            CircuitBreakerRegistry breakers,
            ClusterHealth clusterHealth,
            HybridClock clock,
            Alarms alarms,
            GroupCalls groups,
            HealthSettings health,
            CoordinatorSettings settings,
            Tls tls) {
        shards.whenLost(alarms::node);
        return new Heartbeat(
                new KeeperMeans(
                        authority, lease, peers, NodeProbe.over(shards, tls), switchover, promotions, clusterHealth, clock, alarms, settings.coordinatorUri(),
                        health.interval().multipliedBy(health.failures())),
                breakers, new Reconciler(authority, lease, groups, alarms), new GroupWatch.Settings(health.interval(), health.fastFailover(), health.requireWitness()));
    }

    @Bean
    Backend backend(MetadataAuthority authority, LedCommands commands, GroupCalls groups, Alarms alarms, ClusterHealth health, HybridClock clock) {
        var catalog = new Catalog(authority);
        return ClusterBackend.create(
                authority,
                catalog,
                new CollectionService(authority, commands, catalog, groups, alarms, health::olderMetadata, CoordinatorNode::randomId),
                new WriteService(authority, groups, clock, CoordinatorNode::randomId),
                new SearchService(groups),
                new ReadService(groups));
    }

    @Bean
    ServiceFace face(MetadataAuthority authority, ClusterHealth health) {
        return new CoordinatorFace(authority, health);
    }

    @Bean(initMethod = "start")
    OwnerKeeper ownerKeeper(MetadataAuthority authority, LeaseKeeper lease, ShardClients shards, CoordinatorSettings settings) {
        return new OwnerKeeper(
                authority::image, settings.owners(), settings.cluster().nodes(), node -> shards.at(node.uri()).owner(), lease::leads, OWNERS_INTERVAL);
    }

    @Bean
    ClusterController clusterController(
            CoordinatorSettings settings, MetadataAuthority authority, ClusterHealth health, LeaseKeeper lease, OwnerKeeper owners) {
        return new ClusterController(settings, authority, health, lease, owners);
    }

    @Bean
    OperatorController operatorController(
            OwnerKeeper owners, MetadataAuthority authority, LedCommands commands, ShardClients shards, CoordinatorSettings settings) {
        return new OperatorController(
                owners, new GroupService(authority, commands, shards), new ActiveMinimum(authority, commands, shards, settings.coordinatorUri()));
    }

    @Bean
    MemberController memberController(
            MetadataAuthority authority, LeaseKeeper lease, LedCommands commands, ShardClients shards, Switchover switchover, Promotions promotions,
            HealthSettings health, CoordinatorSettings settings) {
        return new MemberController(
                new PlannedSwitchover(authority, lease, shards, switchover, health.interval().multipliedBy(health.failures())),
                new GroupMembers(authority, commands, shards),
                new MovedMembers(authority, commands, shards, promotions),
                new ForcedPromoter(authority, commands, shards, promotions, settings.coordinatorUri()));
    }

    @Bean
    ClusterMetrics clusterMetrics(
            MetadataAuthority authority, ClusterHealth health, CircuitBreakerRegistry breakers, OwnerKeeper owners, LeaseKeeper lease,
            Promotions promotions) {
        return new ClusterMetrics(authority, health, breakers, owners, lease, promotions);
    }

    @Bean
    ReadMetrics readMetrics(GroupCalls groups) {
        return new ReadMetrics(groups.readCounts());
    }

    private static byte[] randomId() {
        UUID id = UUID.randomUUID();
        return ByteBuffer.allocate(16).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()).array();
    }
}
