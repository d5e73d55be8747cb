package io.lynse.coordinator.database;

import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.collection.Catalog;
import io.lynse.coordinator.collection.CollectionService;
import io.lynse.coordinator.collection.Reconciler;
import io.lynse.coordinator.failover.Promotions;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.health.Alarms;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.GroupWatch;
import io.lynse.coordinator.health.HeardPeers;
import io.lynse.coordinator.health.Heartbeat;
import io.lynse.coordinator.health.KeeperMeans;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.lease.FixedLeadership;
import io.lynse.coordinator.lease.LedCommands;
import io.lynse.coordinator.metadata.MemoryAuthority;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.Patience;
import io.lynse.coordinator.search.ReadService;
import io.lynse.coordinator.search.SearchService;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.write.WriteService;
import io.lynse.http.backend.Backend;
import io.lynse.http.tls.Tls;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.HybridClock;
import io.lynse.model.ShardGroupId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.awaitility.Awaitility;

/** A coordinator with two shard groups of one {@link FakeShard} each. Uses no files, ports or Spring. */
final class FakeCluster implements AutoCloseable {

    static final ShardGroupId SG0 = new ShardGroupId("sg0");
    static final ShardGroupId SG1 = new ShardGroupId("sg1");

    private static final Duration PATIENCE = Duration.ofSeconds(6); // longer than any expected JVM pause

    // In-process server names are global to the JVM, so each cluster needs its own.
    private static int clusters;

    static {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1)); // the default of 10 s is too short if the JVM can pause for 5 s
    }

    final FakeShard a;
    final FakeShard b;
    final MemoryAuthority authority;
    final ClusterHealth health = new ClusterHealth();
    final Alarms alarms;
    final FixedLeadership leadership = FixedLeadership.alone();
    final HeardPeers peers = new HeardPeers();
    final Backend backend;
    private final ShardClients shards = ShardClients.over(FakeShard::channel);
    private final HybridClock clock = new HybridClock(System::currentTimeMillis);
    final GroupCalls groups;
    final Promotions promotions = new Promotions();
    private final Heartbeat heartbeat;

    FakeCluster() {
        int port = 20_000 + 2 * clusters++;
        String uriA = "http://127.0.0.1:" + port;
        String uriB = "http://127.0.0.1:" + (port + 1);
        a = new FakeShard(uriA, "node-a" + port);
        b = new FakeShard(uriB, "node-b" + port);
        authority = new MemoryAuthority(ClusterImage.initial("cluster-" + port, 64, Durability.DEFAULT, List.of(group(SG0, uriA), group(SG1, uriB))));
        alarms = new Alarms(health);
        groups = calls(authority);
        heartbeat = new Heartbeat(
                new KeeperMeans(authority, leadership, peers, NodeProbe.over(shards, Tls.NONE), new Switchover(authority, shards, promotions, "http://coordinator:7637"), promotions, health, clock, alarms, "http://coordinator:7637", Duration.ofMillis(600)),
                NodeBreaker.registry(3), new Reconciler(authority, leadership, groups, alarms), new GroupWatch.Settings(Duration.ofMillis(200), true));
        backend = backend(authority, groups);
    }

    /** Returns a deadline that the test expects to expire. It leaves a slow machine enough time for the preceding work. */
    static Deadline expiringDeadline() {
        return Deadline.after(Duration.ofSeconds(5));
    }

    /**
     * Builds the service of a coordinator.
     *
     * @param known that coordinator's view of the metadata
     * @param own that coordinator's calls to shard groups
     */
    Backend backend(MetadataAuthority known, GroupCalls own) {
        var catalog = new Catalog(known);
        return ClusterBackend.create(
                known,
                catalog,
                new CollectionService(known, new LedCommands(known, leadership), catalog, own, alarms, health::olderMetadata, FakeCluster::writeId),
                new WriteService(known, own, clock, FakeCluster::writeId),
                new SearchService(own),
                new ReadService(own));
    }

    GroupCalls calls(MetadataAuthority known) {
        return new GroupCalls(known, shards, alarms, new Patience(Duration.ofMillis(600), PATIENCE, PATIENCE, PATIENCE));
    }

    /** Starts probing the nodes, whether or not this coordinator is the leader. */
    FakeCluster watched() {
        heartbeat.start();
        return this;
    }

    FakeCluster started() {
        watched();
        awaitLeading(SG0);
        awaitLeading(SG1);
        return this;
    }

    void awaitLeading(ShardGroupId group) {
        await().atMost(Duration.ofMinutes(1)).until(() -> health.group(group).filter(GroupStatus::leads).isPresent());
    }

    Epoch epoch(ShardGroupId group) {
        return authority.image().group(group).epoch();
    }

    CollectionId id(CollectionName name) {
        return Objects.requireNonNull(authority.image().collection(name)).id();
    }

    private static ShardGroupImage group(ShardGroupId id, String uri) {
        return new ShardGroupImage(id, new MemberImage(uri, null), new Epoch(1), 1, List.of());
    }

    private static byte[] writeId() {
        UUID id = UUID.randomUUID();
        return ByteBuffer.allocate(16).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits()).array();
    }

    @Override
    public void close() {
        heartbeat.close();
        groups.close();
        shards.close();
        a.close();
        b.close();
    }
}
