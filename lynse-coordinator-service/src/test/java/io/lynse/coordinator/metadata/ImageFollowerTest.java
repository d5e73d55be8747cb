package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.control.OwnerClient.Update;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.List;

class ImageFollowerTest {

    private static final ClusterImage FIRST =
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
                                    List.of())));
    private static final MetadataRecord CREATED = new MetadataRecord.DatabaseCreated("db");
    private static final MetadataRecord OTHER = new MetadataRecord.DatabaseCreated("other");
    private static final ClusterImage SECOND = FIRST.apply(CREATED);
    private static final ImageFollower AT_5 = new ImageFollower(5, FIRST);

    @Test
    void changesApplyToTheImageTheyFollow() {
        assertThat(AT_5.apply(new Update.Changes(5, 7, List.of(CREATED))))
                .contains(new ImageFollower(7, SECOND));
        assertThat(AT_5.apply(new Update.Changes(5, 5, List.of())))
                .as("a heartbeat")
                .contains(AT_5);
    }

    @Test
    void ignoresChangesThatWereAlreadyApplied() {
        assertThat(new ImageFollower(7, SECOND).apply(new Update.Changes(5, 7, List.of(CREATED))))
                .contains(new ImageFollower(7, SECOND));
    }

    @Test
    void rejectsChangesThatOverlapOrLeaveAGap() {
        assertThat(
                        new ImageFollower(7, SECOND)
                                .apply(new Update.Changes(5, 9, List.of(CREATED, OTHER))))
                .as("a confirmed read came first")
                .isEmpty();
        assertThat(AT_5.apply(new Update.Changes(6, 9, List.of(OTHER)))).as("a gap").isEmpty();
    }

    @Test
    void fullImageReplacesOnlyAnOlderImage() {
        assertThat(AT_5.apply(new Update.FullImage(9, SECOND)))
                .contains(new ImageFollower(9, SECOND));
        assertThat(new ImageFollower(9, SECOND).apply(new Update.FullImage(8, SECOND))).isEmpty();
        var cached = new ImageFollower(0, SECOND);
        assertThat(cached.apply(new Update.FullImage(4, FIRST)))
                .as("the owner lags behind the cache")
                .isEmpty();
        assertThat(cached.apply(new Update.FullImage(9, SECOND)))
                .contains(new ImageFollower(9, SECOND));
        assertThat(cached.advanceTo(4, FIRST)).isSameAs(cached);
    }
}
