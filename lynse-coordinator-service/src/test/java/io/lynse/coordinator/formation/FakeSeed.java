package io.lynse.coordinator.formation;

import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Builds the settings and the report of a host. By default, host "a" listens on a:9400, has all
 * roles, and lists the seeds a, b and c.
 */
final class FakeSeed {

    final String address;
    private String name;
    private NodeId nodeId;
    private List<String> seeds = List.of("a:9400", "b:9400", "c:9400");
    private Set<HostRole> roles = Set.of(HostRole.values());
    private String clusterId = "";
    private int groups = 6;
    private int replicationFactor = 3;
    private List<HostImage> applicants = List.of();
    private @Nullable NodeId dialled;
    private @Nullable String advertise;
    private String callerAddress = "10.0.0.4";
    private String pollingClusterId = "";
    private List<String> pollingVoters = List.of();
    private int grpcPort = 9400;

    private FakeSeed(String host) {
        address = host + ":9400";
        name = host;
        nodeId = new NodeId("id-" + host);
    }

    static FakeSeed host(String host) {
        return new FakeSeed(host);
    }

    FakeSeed named(String value) {
        name = value;
        return this;
    }

    FakeSeed withDiskOf(String host) {
        nodeId = new NodeId("id-" + host);
        return this;
    }

    FakeSeed seeds(String... hosts) {
        seeds = Arrays.stream(hosts).map(host -> host + ":9400").toList();
        return this;
    }

    FakeSeed roles(HostRole... values) {
        roles = Set.of(values);
        return this;
    }

    FakeSeed in(String cluster) {
        clusterId = cluster;
        return this;
    }

    FakeSeed groups(int value) {
        groups = value;
        return this;
    }

    FakeSeed replicationFactor(int value) {
        replicationFactor = value;
        return this;
    }

    FakeSeed applicants(FakeSeed... hosts) {
        applicants = Arrays.stream(hosts).map(FakeSeed::image).toList();
        return this;
    }

    FakeSeed reaching(String host) {
        dialled = new NodeId("id-" + host);
        return this;
    }

    FakeSeed advertising(String value) {
        advertise = value;
        return this;
    }

    FakeSeed seeing(String ip) {
        callerAddress = ip;
        return this;
    }

    FakeSeed polledBy(String cluster) {
        pollingClusterId = cluster;
        return this;
    }

    FakeSeed polledByQuorum(String cluster, String voter) {
        pollingVoters = List.of("grpc://" + voter + ":9400");
        return polledBy(cluster);
    }

    FakeSeed listeningOn(int port) {
        grpcPort = port;
        return this;
    }

    HostImage image() {
        return new HostImage(name, nodeId, "grpc://" + address, roles, "", false);
    }

    LocalHost local() {
        return new LocalHost(
                name,
                nodeId,
                clusterId.isEmpty() ? null : clusterId,
                grpcPort,
                false,
                advertise,
                seeds,
                roles,
                "",
                groups,
                replicationFactor,
                Path.of("cache.json"));
    }

    HostStatus report() {
        return new HostStatus(
                name,
                nodeId,
                seeds,
                roles,
                "",
                clusterId,
                groups,
                replicationFactor,
                "1",
                true,
                false,
                List.of(),
                applicants,
                dialled,
                callerAddress,
                0,
                null,
                0,
                0,
                List.of(),
                pollingClusterId,
                pollingVoters,
                null,
                "",
                "");
    }
}
