package io.lynse.coordinator.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class RequiredCollectionRequestTest {

    private final ClusterImage image = image();

    @Test
    void openingAnExistingCollectionNeedsNoLeader() {
        assertThat(opens("{\"database_name\": \"db\", \"collection_name\": \"docs\", \"dim\": 4}"))
                .isTrue();
        assertThat(
                        opens(
                                "{\"database_name\": \"db\", \"collection_name\": \"docs\","
                                        + " \"drop_if_exists\": false}"))
                .isTrue();
    }

    @Test
    void anyOtherRequestNeedsTheLeader() {
        assertThat(
                        opens(
                                "{\"database_name\": \"db\", \"collection_name\": \"docs\","
                                        + " \"drop_if_exists\": true}"))
                .isFalse();
        assertThat(opens("{\"database_name\": \"db\", \"collection_name\": \"other\"}")).isFalse();
        assertThat(opens("{\"database_name\": \"db\"}")).isFalse();
        assertThat(
                        opens(
                                "{\"database_name\": \"db\", \"collection_name\": \"docs\","
                                        + " \"properties\": {}}"))
                .isFalse();
        assertThat(opens("[1, 2")).isFalse();
        assertThat(opens("")).isFalse();
    }

    @Test
    void shardsAreNotForwardedWhileACoordinatorIsOutdated() {
        byte[] withShards = "{\"shards\": 1}".getBytes(UTF_8);
        ClusterImage outdated = withCoordinator(FormatLevel.CLUSTER_SETTINGS.number());
        assertThatThrownBy(
                        () -> RequiredCollectionRequest.requireLeaderSupport(withShards, outdated))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        RequiredCollectionRequest.requireLeaderSupport("{}".getBytes(UTF_8), outdated);
        RequiredCollectionRequest.requireLeaderSupport(
                withShards, withCoordinator(FormatLevel.ROW_CHANGES.number()));
    }

    private ClusterImage withCoordinator(int level) {
        return image.apply(
                new MetadataRecord.CoordinatorAnnounced(
                        new CoordinatorImage(
                                new LeaseImage.Holder("c", "1"), "http://127.0.0.1:1", 1, level)));
    }

    private boolean opens(String body) {
        return RequiredCollectionRequest.onlyOpens(body.getBytes(UTF_8), image);
    }

    private static ClusterImage image() {
        var metadata =
                new InMemoryAuthority(
                        ClusterImage.initial(
                                "cluster-1",
                                8,
                                Durability.DEFAULT,
                                List.of(
                                        new ShardGroupImage(
                                                new ShardGroupId("sg0"),
                                                new MemberImage("http://a:1", null),
                                                new Epoch(1),
                                                1,
                                                List.of()))));
        Deadline deadline = Deadline.after(Duration.ofSeconds(1));
        metadata.propose(new Command.CreateDatabase("db"), deadline);
        metadata.propose(
                new Command.DeclareCollection(
                        new CollectionName("db", "docs"),
                        new CollectionSpec(4, ElementType.FLOAT32, null),
                        null),
                deadline);
        return metadata.image();
    }
}
