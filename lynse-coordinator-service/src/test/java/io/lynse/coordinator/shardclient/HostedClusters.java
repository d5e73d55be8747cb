package io.lynse.coordinator.shardclient;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Builds images of clusters with a topology. */
public final class HostedClusters {

    private HostedClusters() {}

    /** Returns a host with every role, at {@code grpc://NAME:9400}. */
    public static HostImage host(String name) {
        return new HostImage(
                name,
                new NodeId(name),
                "grpc://" + name + ":9400",
                Set.of(HostRole.values()),
                "",
                false);
    }

    /** Returns the initial image of a cluster with one group of up to three members. */
    public static ClusterImage image(String... hosts) {
        return ClusterImage.initial(
                "cluster",
                64,
                1,
                3,
                List.of(hosts[0] + ":9400"),
                Arrays.stream(hosts).map(HostedClusters::host).toList());
    }
}
