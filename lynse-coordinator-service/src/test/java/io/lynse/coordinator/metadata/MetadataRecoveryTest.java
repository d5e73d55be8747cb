package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Set;

class MetadataRecoveryTest {

    @Test
    void rejectsAClusterOfEqualNodesWithoutContactingANode() {
        var host =
                new HostImage(
                        "node-1",
                        new NodeId("disk-1"),
                        "grpc://a:9400",
                        Set.of(HostRole.values()),
                        "",
                        false);
        ClusterImage cached =
                ClusterImage.initial("one", 16, 2, 3, List.of("a:9400"), List.of(host));
        var recovery =
                new MetadataRecovery(
                        ClusterConfig.NONE,
                        List.of(),
                        new byte[16],
                        node -> {
                            throw new AssertionError("contacted " + node);
                        });

        assertThatThrownBy(() -> recovery.recover(cached, Deadline.after(Duration.ofMinutes(1))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("equal nodes", "not a backup");
    }
}
