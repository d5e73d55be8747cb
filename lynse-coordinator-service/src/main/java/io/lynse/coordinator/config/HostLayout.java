package io.lynse.coordinator.config;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.HostImage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Describes a cluster of equal nodes, as one host sees it at startup. */
public sealed interface HostLayout {

    /** Returns the host on which this coordinator runs. */
    HostImage self();

    /** Returns the hosts to query for the metadata owners. */
    List<NodeAddress> nodes();

    /** Returns the id of the cluster, or null if the cluster has not been formed yet. */
    @Nullable String clusterId();

    /**
     * A cluster that this host may form.
     *
     * @param groups the number of shard groups, or 0 if the groups follow the nodes
     * @param seeds the seeds as HOST:PORT
     * @param hosts the hosts of the first image
     */
    record NewCluster(
            HostImage self,
            int groups,
            int replicationFactor,
            List<String> seeds,
            List<HostImage> hosts)
            implements HostLayout {
        public NewCluster {
            seeds = List.copyOf(seeds);
            hosts = List.copyOf(hosts);
        }

        @Override
        public List<NodeAddress> nodes() {
            return hosts.stream().map(host -> NodeAddress.parse(host.uri())).toList();
        }

        @Override
        public @Nullable String clusterId() {
            return null;
        }
    }

    /** A cluster that exists. A host with this layout never forms a cluster. */
    record ExistingCluster(HostImage self, String clusterId, List<NodeAddress> nodes)
            implements HostLayout {
        public ExistingCluster {
            nodes = List.copyOf(nodes);
        }
    }
}
