package io.lynse.coordinator.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class RestoredCatalogTest {
    @Test
    void adoptsOnlyTheMissingFieldsAndRemovalsOfKnownCollections() {
        var known = new CollectionId(1);
        var authority =
                new InMemoryAuthority(
                        ClusterImage.initial(
                                "cluster",
                                4,
                                Durability.DEFAULT,
                                List.of(
                                        new ShardGroupImage(
                                                new ShardGroupId("sg0"),
                                                new MemberImage("http://a:1", null),
                                                new Epoch(1),
                                                1,
                                                List.of()))));
        for (Command command :
                List.of(
                        new Command.CreateDatabase("db"),
                        new Command.DeclareCollection(
                                new CollectionName("db", "docs"),
                                new CollectionSpec(2, ElementType.FLOAT32, null),
                                null),
                        new Command.RaiseFormatLevel(FormatLevel.ATTACHMENTS.number()),
                        new Command.CreateVectorField(known, field("audio")))) {
            authority.propose(command, Deadline.after(Duration.ofMinutes(1)));
        }
        var catalog =
                new GroupCatalog(
                        List.of(),
                        List.of(),
                        Map.of(),
                        Map.of(
                                known,
                                List.of(field("audio"), field("image")),
                                new CollectionId(9),
                                List.of(field("dropped"))),
                        Map.of(),
                        Map.of());
        assertThat(RestoredCatalog.missingVectorFields(authority.image(), catalog))
                .containsExactly(new Command.CreateVectorField(known, field("image")));

        // The image has removed one field, and the group another.
        authority.propose(
                new Command.RaiseFormatLevel(FormatLevel.VECTOR_STORAGE.number()),
                Deadline.after(Duration.ofMinutes(1)));
        authority.propose(
                new Command.ChangeProperties(known, RemovedVectors.field("image").removal()),
                Deadline.after(Duration.ofMinutes(1)));
        var audio = RemovedVectors.field("audio");
        var other =
                new GroupCatalog(
                        List.of(),
                        List.of(),
                        Map.of(),
                        Map.of(known, List.of(field("image"))),
                        Map.of(),
                        Map.of(known, audio));
        assertThat(RestoredCatalog.missingVectorFields(authority.image(), other)).isEmpty();
        assertThat(RestoredCatalog.missingRemovals(authority.image(), other))
                .containsExactly(new Command.ChangeProperties(known, audio.removal()));
    }

    private static VectorField field(String name) {
        return new VectorField(
                name, 2, ElementType.FLOAT32, IndexMode.DEFAULT, IndexParameters.NONE);
    }
}
