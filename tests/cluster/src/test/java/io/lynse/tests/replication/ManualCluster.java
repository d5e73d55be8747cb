package io.lynse.tests.replication;

import io.grpc.ManagedChannelBuilder;
import io.lynse.backend.Backend;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.collection.CollectionService;
import io.lynse.coordinator.collection.SwitchGate;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.database.ClusterBackend;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.RetryTimeouts;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.write.WriteService;
import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.HybridClock;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.membership.GroupView;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tls.Tls;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * Shard groups of one real node each, and coordinators that only serve requests. Nothing runs in
 * the background, so the test decides when the metadata and the groups change.
 */
final class ManualCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    final ScriptedWrites writes = new ScriptedWrites();

    /** The coordinator of the test's own steps. Its writes are not scripted. */
    final Coordinator leader;

    private final Map<ShardGroupId, RealNode> nodes = new LinkedHashMap<>();
    private final AtomicReference<ClusterImage> committed = new AtomicReference<>();
    private final HybridClock clock = new HybridClock(System::currentTimeMillis);
    private final List<GroupCalls> calls = new ArrayList<>();
    private final ShardClients direct = ShardClients.overNetwork(null, Tls.NONE);
    private final ShardClients scripted =
            ShardClients.overChannels(node ->
                    ManagedChannelBuilder.forAddress(node.host(), node.grpcPort())
                            .usePlaintext()
                            .intercept(writes)
                            .build());

    record Coordinator(InMemoryClusterMetadata metadata, GroupCalls groups, Backend backend) {}

    ManualCluster(Path directory, int groups) {
        var images = new ArrayList<ShardGroupImage>();
        for (int port : FreePorts.find(groups)) {
            var id = new ShardGroupId("sg" + nodes.size());
            var node =
                    new RealNode(
                            directory.resolve(id.value()),
                            port,
                            (_, _, group, _) ->
                                    CompletableFuture.completedFuture(image().group(group)),
                            UnaryOperator.identity());
            node.start();
            nodes.put(id, node);
            images.add(
                    new ShardGroupImage(
                            id, new MemberImage(node.uri, null), new Epoch(1), 1, List.of()));
        }
        committed.set(ClusterImage.initial("cluster-1", 64, Durability.DEFAULT, images));
        leader = coordinator(direct, TIMEOUT);
        nodes.forEach((id, node) -> propose(new Command.BindNode(id, node.uri, node.id())));
        propose(new Command.RaiseFormatLevel(FormatLevel.RESHARDING.number()));
        nodes.forEach(this::assign);
    }

    private void assign(ShardGroupId id, RealNode node) {
        ClusterImage image = image();
        ShardGroupImage group = image.group(id);
        var primary = new GroupView.Member(node.uri, node.id());
        node.probe(
                new GroupView(
                        image.clusterId(),
                        id,
                        group.epoch(),
                        image.metaEpoch(),
                        group.version(),
                        primary,
                        List.of(),
                        ""));
    }

    static Deadline deadline() {
        return Deadline.after(TIMEOUT);
    }

    ClusterImage image() {
        return Objects.requireNonNull(committed.get());
    }

    void propose(Command command) {
        leader.metadata().propose(command, deadline());
    }

    /**
     * Returns a new coordinator whose writes pass through {@link #writes}.
     *
     * @param timeout how long its requests wait for a group
     */
    Coordinator coordinator(Duration timeout) {
        return coordinator(scripted, timeout);
    }

    private Coordinator coordinator(ShardClients clients, Duration timeout) {
        var metadata = new InMemoryClusterMetadata(committed);
        var reports = new Reports();
        var groups =
                new GroupCalls(
                        metadata,
                        clients,
                        reports,
                        new RetryTimeouts(TIMEOUT, timeout, timeout, timeout));
        calls.add(groups);
        var catalog = new CatalogLookup(metadata);
        var gate =
                new FormatGate(
                        metadata, new ClusterHealth(), (_, _) -> FormatLevel.RESHARDING.number());
        var collections =
                new CollectionService(
                        metadata,
                        new LeaderCommands(metadata, new AlwaysLeader()),
                        catalog,
                        groups,
                        new SwitchGate(),
                        reports,
                        gate,
                        _ -> Optional.empty(),
                        _ -> {},
                        new UnknownShardMonitor(
                                metadata,
                                new LeaderCommands(metadata, new AlwaysLeader()),
                                new ClusterHealth(),
                                groups,
                                reports),
                        ManualCluster::writeId,
                        /* storeImage= */ null);
        var service = new WriteService(metadata, groups, clock, ManualCluster::writeId);
        return new Coordinator(
                metadata,
                groups,
                ClusterBackend.create(metadata, catalog, collections, service, groups, gate, 0));
    }

    private static byte[] writeId() {
        var id = new byte[RequestId.WRITE_ID_BYTES];
        ThreadLocalRandom.current().nextBytes(id);
        return id;
    }

    @Override
    public void close() {
        calls.forEach(GroupCalls::close);
        direct.close();
        scripted.close();
        ShardNodes.inParallel(nodes.values().stream().<Runnable>map(node -> node::close).toList());
    }

    /** Reports that every node is healthy. */
    private final class Reports implements FailureReports {
        @Override
        public void reportNode(String uri) {}

        @Override
        public void reportCatalog(ShardGroupId group) {}

        @Override
        public boolean isUnresponsive(String uri) {
            return false;
        }

        @Override
        public Lsn committedLsn(ShardGroupId group) {
            return Objects.requireNonNull(nodes.get(group)).engine().appliedLsn();
        }

        @Override
        public String unavailableReason(ShardGroupId group) {
            return "";
        }
    }

    static final class AlwaysLeader implements Leadership {
        @Override
        public Optional<LeaseEpoch> heldLease() {
            return Optional.of(LeaseEpoch.NONE);
        }

        @Override
        public LynseError noLeaderError() {
            return new LynseError.Unavailable("no leader", TIMEOUT);
        }

        @Override
        public void stepDown(String reason) {}

        @Override
        public void addListener(Runnable listener) {}
    }
}
