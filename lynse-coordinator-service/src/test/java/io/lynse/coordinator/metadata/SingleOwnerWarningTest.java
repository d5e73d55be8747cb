package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

class SingleOwnerWarningTest {

    private static final NodeAddress OWNER = NodeAddress.parse("http://a:1");

    @Test
    void theCommandKeepsTheOwnerAndPrefersOtherHosts() {
        assertThat(warning(List.of(OWNER), "http://a:3", "http://b:1", "http://c:1").orElseThrow())
                .endsWith("change-owners http://a:1 http://b:1 http://c:1 --url http://front:1'");
    }

    @Test
    void twoNodesNeedAThird() {
        assertThat(warning(List.of(OWNER), "http://b:1").orElseThrow())
                .contains("http://a:1 http://b:1 THIRD_NODE_URI");
    }

    @Test
    void thereIsNoWarningWithThreeOwnersOrWithoutReplicas() {
        var three = List.of(OWNER, new NodeAddress("b", 1), new NodeAddress("c", 1));
        assertThat(warning(three, "http://b:1", "http://c:1")).isEmpty();
        assertThat(warning(List.of(OWNER))).isEmpty();
    }

    private static Optional<String> warning(List<NodeAddress> owners, String... replicas) {
        var group =
                new ShardGroupImage(
                        new ShardGroupId("sg0"),
                        member(OWNER.uri()),
                        new Epoch(1),
                        1,
                        Stream.of(replicas)
                                .map(uri -> new ReplicaImage(member(uri), ReplicaState.ACTIVE))
                                .toList());
        var image = ClusterImage.initial("cluster", 64, Durability.DEFAULT, List.of(group));
        return SingleOwnerWarning.of(image, owners, "http://front:1");
    }

    private static MemberImage member(String uri) {
        return new MemberImage(uri, new NodeId(uri.replaceAll("\\W", "")));
    }
}
