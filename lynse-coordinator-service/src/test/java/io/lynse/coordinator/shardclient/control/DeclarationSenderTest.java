package io.lynse.coordinator.shardclient.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Checksums;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.v1.DeclareIndexesReply;
import io.lynse.wire.v1.DeclareIndexesRequest;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class DeclarationSenderTest {

    private static final ShardGroupId GROUP = new ShardGroupId("g0");
    private static final int COLLECTIONS = 1500;
    private static final ClusterImage IMAGE = image();

    private final List<DeclareIndexesRequest> sent = new ArrayList<>();
    private long memberHash = hash(IMAGE);
    private long memberEpoch = IMAGE.metaEpoch();
    private final DeclarationSender sender = new DeclarationSender(this::receive);

    @Test
    void sendsOnlyTheChangedCollections() {
        assertThat(update(IMAGE, memberHash)).isEmpty();
        assertThat(update(withCollection(IMAGE), memberHash)).containsExactly(1);
    }

    @Test
    void continuesFromTheHashThatAnotherCoordinatorHasSet() {
        ClusterImage next = withCollection(IMAGE);
        update(next, memberHash);

        assertThat(update(withCollection(next), hash(IMAGE))).containsExactly(2, 1);
        assertThat(memberHash).isEqualTo(hash(withCollection(next)));
    }

    @Test
    void anOutdatedImageSendsNoList() {
        update(withCollection(IMAGE), memberHash);

        assertThat(update(IMAGE, memberHash)).containsExactly(0);
    }

    @Test
    void aRestartedMemberReceivesTheCompleteList() {
        memberHash = 0;
        memberEpoch = 0;

        assertThat(update(IMAGE, 0)).containsExactly(0, COLLECTIONS);
        assertThat(memberHash).isEqualTo(hash(IMAGE));
    }

    @Test
    void beforeTheFinalizationTheListAndItsHashAreThoseOfOlderCoordinators() {
        ClusterImage mixed = IMAGE.withFormatLevel(FormatLevel.LOG_LAYOUT.number());

        assertThat(update(mixed, 0)).containsExactly(COLLECTIONS);
        var list =
                DeclareIndexesRequest.newBuilder()
                        .addAllCollections(sent.getFirst().getCollectionsList())
                        .build();
        assertThat(memberHash)
                .isEqualTo(
                        ByteBuffer.wrap(Checksums.sha256().digest(list.toByteArray())).getLong());
        assertThat(update(mixed, memberHash)).isEmpty();
    }

    /** Returns the number of collections in each request. */
    private List<Integer> update(ClusterImage image, long reported) {
        sent.clear();
        sender.update(image, GROUP, reported, Deadline.after(Duration.ofMinutes(1)));
        return sent.stream().map(DeclareIndexesRequest::getCollectionsCount).toList();
    }

    private DeclareIndexesReply receive(DeclareIndexesRequest request, Deadline deadline) {
        sent.add(request);
        boolean outdated = request.getMetaEpoch() < memberEpoch;
        boolean applies = !request.hasBaseHash() || request.getBaseHash() == memberHash;
        if (applies && !outdated) {
            memberHash = request.getDeclarationsHash();
            memberEpoch = request.getMetaEpoch();
        }
        return DeclareIndexesReply.newBuilder()
                .setUpToDate(outdated || applies)
                .setDeclarationsHash(memberHash)
                .build();
    }

    private static long hash(ClusterImage image) {
        return image.catalog().declarations(GROUP).hash();
    }

    private static ClusterImage image() {
        var group =
                new ShardGroupImage(
                        GROUP, new MemberImage("http://a:1", null), new Epoch(1), 1, List.of());
        ClusterImage image =
                ClusterImage.initial("cluster", 8, Durability.DEFAULT, List.of(group))
                        .withFormatLevel(FormatLevel.MANY_COLLECTIONS.number())
                        .apply(new MetadataRecord.DatabaseCreated("db"));
        for (int i = 0; i < COLLECTIONS; i++) image = withCollection(image);
        return image;
    }

    private static ClusterImage withCollection(ClusterImage image) {
        var definition =
                new CollectionDefinition(
                        new CollectionSpec(2, ElementType.FLOAT32, null),
                        IndexMode.DEFAULT,
                        IndexParameters.NONE,
                        List.of(),
                        Map.of("lynse.index.tenant", "value"));
        var command =
                new Command.DefineCollection(
                        new CollectionName("db", "c" + image.nextCollectionId()), definition);
        return image.applyAll(((Decision.Accepted) Decision.decide(image, command)).records());
    }
}
