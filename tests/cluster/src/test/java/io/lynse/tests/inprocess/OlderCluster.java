package io.lynse.tests.inprocess;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.metadata.OwnerDiscovery;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.model.request.Deadline;
import io.lynse.tls.Tls;

import java.nio.file.Path;
import java.util.List;

/** Forms clusters without a format level, as releases up to 0.4.0 do. */
public final class OlderCluster {
    private OlderCluster() {}

    /** Forms a cluster. The first coordinator then finds an upgrade that is not finalized. */
    public static void form(ClusterConfig cluster, NodeAddress owner, Path directory) {
        try (var shards = ShardClients.overNetwork(null, Tls.NONE)) {
            new OwnerDiscovery(
                            cluster,
                            List.of(owner),
                            new byte[16],
                            node -> shards.at(node.uri()).owner())
                    .connect(
                            StateFile.open(directory.resolve("older-cache.json")),
                            Deadline.after(Server.TIMEOUT))
                    .close();
        }
    }
}
