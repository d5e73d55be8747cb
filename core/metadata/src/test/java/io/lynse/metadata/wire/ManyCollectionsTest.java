package io.lynse.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** Tests 20,000 collections with the long names and the payload indexes of a knowledge base. */
class ManyCollectionsTest {

    private static final CollectionDefinition DEFINITION =
            new CollectionDefinition(
                    new CollectionSpec(384, ElementType.FLOAT32, null, 1),
                    IndexMode.DEFAULT,
                    IndexParameters.NONE,
                    List.of(),
                    Map.of(
                            "auto_compact",
                            "true",
                            "qdrant.config",
                            "x".repeat(100),
                            "qdrant.main",
                            "",
                            "qdrant.dense.",
                            "CIADEAE=",
                            "qdrant.index.group_id",
                            "CAE=",
                            "qdrant.index.doc_id",
                            "CAE=",
                            "qdrant.index.page_content",
                            "CAU="));
    private static final ClusterImage MANY = image(20_000);

    @Test
    void fitsIntoHalfOfTheLimit() {
        assertThat(MANY.collections()).hasSize(20_000);
        assertThat(ImageWire.image(MANY).getSerializedSize())
                .isLessThan(MetadataSize.BYTES_MAX / 2);
    }

    /** A copy or an encoding of the collections would allocate 100 times as much. */
    @Test
    void aCommandNeitherCopiesNorEncodesTheOtherCollections() {
        ClusterImage few = image(200);
        bytesAllocatedByCommands(few); // Loads the classes.
        long baseline = bytesAllocatedByCommands(few);

        assertThat(bytesAllocatedByCommands(MANY)).isLessThan(4 * baseline);
    }

    @Test
    void aLeaseChangeKeepsTheCollections() {
        ClusterImage next = MANY.apply(new MetadataRecord.LeaseChanged(LeaseImage.NONE));

        assertThat((Object) next.collections()).isSameAs(MANY.collections());
    }

    private static long bytesAllocatedByCommands(ClusterImage image) {
        var id = new CollectionId(image.nextCollectionId());
        var index =
                new PropertyChange(
                        CollectionProperties.of(Map.of("qdrant.index.more", "CAE=")), List.of());
        var alias =
                new AliasChange(
                        "db", List.of(new AliasAction.Create("live", name(0).collection())));
        var commands =
                List.of(
                        new Command.DefineCollection(name(0), DEFINITION),
                        new Command.ChangeProperties(id, index),
                        new Command.AllocateIds(id, 10, 0),
                        new Command.ChangeAliases(alias),
                        new Command.DropCollection(name(0)));
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (Command command : commands) {
            MetadataSize.requireRoom(image, command);
            image = after(image, command);
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private static ClusterImage image(int collections) {
        var groups =
                IntStream.range(0, 12)
                        .mapToObj(i ->
                                new ShardGroupImage(
                                        new ShardGroupId("g" + i),
                                        new MemberImage("http://n" + i + ":1", null),
                                        new Epoch(1),
                                        1,
                                        List.of()))
                        .toList();
        ClusterImage empty =
                ClusterImage.initial("cluster", 4096, Durability.DEFAULT, groups)
                        .withFormatLevel(FormatLevel.CURRENT.number())
                        .apply(new MetadataRecord.DatabaseCreated("db"));
        var first =
                ImageWire.collection(
                        after(empty, new Command.DefineCollection(name(1), DEFINITION))
                                .collections()
                                .firstEntry()
                                .getValue());
        var message = ImageWire.image(empty).toBuilder().setNextCollectionId(collections + 1);
        for (int id = 1; id <= collections; id++)
            message.addCollections(
                    first.toBuilder().setId(id).setCollection(name(id).collection()));
        return ImageWire.image(message.build());
    }

    private static CollectionName name(int number) {
        return new CollectionName("db", "Vector_index_" + new UUID(0, number) + "_Node");
    }

    private static ClusterImage after(ClusterImage image, Command command) {
        return image.applyAll(((Decision.Accepted) Decision.decide(image, command)).records());
    }
}
