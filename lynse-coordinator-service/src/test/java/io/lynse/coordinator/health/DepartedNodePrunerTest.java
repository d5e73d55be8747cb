package io.lynse.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.HostedClusters;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

class DepartedNodePrunerTest {

    @Test
    void selectsOnlyRetiredMembersAndForgottenHosts() {
        ClusterImage now = HostedClusters.image("a", "b", "c");
        long next = Objects.requireNonNull(now.topology()).nextSerial();
        List<String> members =
                now.group(new ShardGroupId("g00")).members().stream()
                        .map(MemberImage::uri)
                        .toList();

        assertThat(DepartedNodePruner.departed(HostedClusters.image("a", "b", "c", "d"), now))
                .accepts("grpc://d:9400", "grpc://d:9400/g00-" + (next - 1))
                .rejectsAll(members)
                .rejects("grpc://a:9400", "grpc://joining:9400", "grpc://a:9400/g01-" + next);
    }
}
