package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.formation.HostBootstrap;
import io.lynse.coordinator.formation.LocalHost;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnerDiscovery;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.request.Deadline;
import io.lynse.net.NodeHostName;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.host.HostSettings;
import io.lynse.shard.host.ReplicaHost;
import io.lynse.shard.member.MemberSettings;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tls.Tls;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Forms clusters of equal nodes with real hosts and Raft on loopback. */
class HostFormationIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Set<HostRole> ALL_ROLES = Set.of(HostRole.values());

    @TempDir Path directory;
    private final List<Integer> ports = FreePorts.find(5);
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stopAll() {
        nodes.forEach(Node::stop);
    }

    @Test
    void concurrentSeedsFormOneClusterThatNodesJoinAndRestartIn() {
        List<String> seeds = List.of(address(0), address(1), address(2));
        List<Node> founders =
                List.of(
                        listen("a", 0, seeds, ALL_ROLES),
                        listen("b", 1, seeds, ALL_ROLES),
                        listen("c", 2, seeds, ALL_ROLES));
        var images = FanOut.callAll(founders, Node::join).values();
        String clusterId = images.iterator().next().clusterId();
        assertThat(images).extracting(ClusterImage::clusterId).containsOnly(clusterId);

        founders.getFirst().stop();
        ClusterImage joined = listen("d", 3, seeds, ALL_ROLES).join();
        assertThat(joined.clusterId()).isEqualTo(clusterId);
        assertThat(topology(joined).hosts()).containsOnlyKeys("a", "b", "c", "d");
        assertThat(topology(joined).hostOf("grpc://" + address(3))).isPresent();

        assertThatThrownBy(listen("d", 4, seeds, ALL_ROLES)::join)
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("cluster.node_id");

        stopAll();
        assertThat(topology(listen("d", 3, seeds, ALL_ROLES).join())).isEqualTo(topology(joined));
    }

    @Test
    void aMetaSeedFormsWithAnIngestApplicant() {
        List<String> seeds = List.of(address(0));
        List<Node> both =
                List.of(
                        listen("meta", 0, seeds, Set.of(HostRole.META)),
                        listen("data", 1, seeds, Set.of(HostRole.INGEST)));
        for (ClusterImage image : FanOut.callAll(both, Node::join).values()) {
            assertThat(topology(image).hosts()).containsOnlyKeys("meta", "data");
            assertThat(image.groups().values())
                    .singleElement()
                    .satisfies(group -> assertThat(group.primary().uri()).contains(address(1)));
        }
    }

    @Test
    void aWipedSeedThatAClusterPollsDoesNotForm() {
        Node seed = listen("a", 0, List.of(address(0)), ALL_ROLES);
        seed.clients
                .host("grpc://" + address(0))
                .poll("old-cluster", List.of(), false, Deadline.after(TIMEOUT));

        assertThatThrownBy(() ->
                        HostBootstrap.resolve(
                                seed.local, seed.clients, Deadline.after(Duration.ZERO)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("old-cluster", "cluster.seeds");
    }

    @Test
    void theHostServiceRunsOnItsOwnPlatformThreads() {
        Node seed = listen("a", 0, List.of(address(0)), ALL_ROLES);
        Set<Thread> before = Thread.getAllStackTraces().keySet();

        seed.clients.host("grpc://" + address(0)).describe(null, null, Deadline.after(TIMEOUT));

        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread))
                .anyMatch(thread -> thread.getName().startsWith("host-service-"));
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }

    private static Topology topology(ClusterImage image) {
        return Objects.requireNonNull(image.topology());
    }

    private Node listen(String name, int index, List<String> seeds, Set<HostRole> roles) {
        int port = ports.get(index);
        Path data = directory.resolve("node-" + index);
        var settings = new HostSettings(data, name, "127.0.0.1", port, seeds, roles, "", 1, 3);
        ReplicaHost host =
                ReplicaHost.start(
                        settings,
                        MemberSettings.DEFAULT,
                        new Credentials(ApiKeys.NONE, Tls.NONE, NodeHostName.ANY, ""),
                        RequestMemory::unbounded);
        var node =
                new Node(
                        host,
                        new LocalHost(
                                name,
                                host.nodeId(),
                                host.clusterId().orElse(null),
                                port,
                                false,
                                null,
                                seeds,
                                roles,
                                "",
                                1,
                                3,
                                directory.resolve("cache-" + index + ".json")));
        nodes.add(node);
        return node;
    }

    /** A host and the part of its coordinator that accesses the metadata. */
    private static final class Node {
        private final ReplicaHost host;
        private final LocalHost local;
        private final ShardClients clients = ShardClients.overNetwork(null, Tls.NONE);
        private @Nullable MetadataAuthority authority;
        private boolean stopped;

        Node(ReplicaHost host, LocalHost local) {
            this.host = host;
            this.local = local;
        }

        ClusterImage join() {
            Deadline deadline = Deadline.after(TIMEOUT);
            HostBootstrap.Result result = HostBootstrap.resolve(local, clients, deadline);
            byte[] proposer = new byte[16];
            ThreadLocalRandom.current().nextBytes(proposer);
            var discovery =
                    new OwnerDiscovery(
                            result.cluster(),
                            result.owners(),
                            proposer,
                            node -> clients.at(node.uri()).owner());
            StateFile cache = StateFile.open(local.statePath());
            MetadataAuthority connected;
            try {
                connected = discovery.connect(cache, deadline);
            } catch (ConfigException refused) {
                cache.close();
                throw refused;
            }
            authority = connected;
            HostBootstrap.register(result.self(), connected, deadline);
            host.reconcile(connected.image());
            return connected.image();
        }

        void stop() {
            if (stopped) return;
            stopped = true;
            if (authority != null) authority.close();
            clients.close();
            host.close();
        }
    }
}
