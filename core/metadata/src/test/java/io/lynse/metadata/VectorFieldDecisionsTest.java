package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class VectorFieldDecisionsTest {
    private static final CollectionId ONE = new CollectionId(1);
    private static final CollectionName DOCS = new CollectionName("db", "docs");
    private static final IndexMode L2 = IndexMode.parse("FLAT-L2").orElseThrow();
    private static final ClusterImage UNCONFIRMED =
            after(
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
                                            List.of()))),
                    new Command.CreateDatabase("db"),
                    new Command.DeclareCollection(
                            DOCS, new CollectionSpec(2, ElementType.FLOAT32, null), null));
    private static final ClusterImage IMAGE =
            after(
                    UNCONFIRMED,
                    new Command.RaiseFormatLevel(FormatLevel.ATTACHMENTS.number()),
                    create("image", 4));
    private static final ClusterImage FULL =
            after(
                    IMAGE,
                    IntStream.range(1, VectorField.FIELDS_MAX)
                            .mapToObj(i -> create("f" + i, 1))
                            .toArray(Command[]::new));

    static final List<Arguments> REJECTED =
            List.of(
                    arguments(
                            "the format level is unconfirmed",
                            UNCONFIRMED,
                            create("image", 4),
                            LynseError.Conflict.class),
                    arguments(
                            "other settings",
                            IMAGE,
                            create("image", 5),
                            LynseError.InvalidArgument.class),
                    arguments(
                            "the reserved name",
                            IMAGE,
                            create("default", 4),
                            LynseError.InvalidArgument.class),
                    arguments(
                            "no dimension",
                            IMAGE,
                            create("audio", 0),
                            LynseError.InvalidArgument.class),
                    arguments(
                            "too many fields",
                            FULL,
                            create("audio", 4),
                            LynseError.InvalidArgument.class),
                    arguments(
                            "the index of an unknown field",
                            IMAGE,
                            index("audio"),
                            LynseError.InvalidArgument.class),
                    arguments(
                            "an unknown collection",
                            IMAGE,
                            new Command.CreateVectorField(new CollectionId(9), field("audio", 4)),
                            LynseError.NotFound.class));

    @ParameterizedTest(name = "{0}")
    @FieldSource("REJECTED")
    void rejects(String when, ClusterImage image, Command command, Class<?> error) {
        assertThat(Decision.decide(image, command))
                .isInstanceOfSatisfying(
                        Decision.Rejected.class,
                        rejected -> assertThat(rejected.error()).isInstanceOf(error));
    }

    @Test
    void repeatedCommandsChangeNothing() {
        assertThat(Decision.decide(FULL, create("image", 4))).isEqualTo(Decision.noChange());
        assertThat(
                        Decision.decide(
                                IMAGE, new Command.RaiseFormatLevel(FormatLevel.STREAMS.number())))
                .isEqualTo(Decision.noChange());
    }

    @Test
    void fieldsAndTheLevelSurviveOtherChangesRecoveryAndRestore() {
        ClusterImage changed =
                after(
                        IMAGE,
                        create("audio", 2),
                        index("image"),
                        new Command.AllocateIds(ONE, 5, 0),
                        new Command.UpdateDescription(ONE, "text"),
                        new Command.SetIndex(ONE, L2, "{}"),
                        new Command.AnnounceCoordinator(
                                new LeaseImage.Holder("c", "1"), "http://c:1"));
        for (ClusterImage image :
                List.of(
                        changed,
                        changed.recovered(),
                        RestoredImage.of("other", UNCONFIRMED, changed, Map.of()))) {
            assertThat(image.formatLevel()).isEqualTo(FormatLevel.ATTACHMENTS.number());
            assertThat(image.collection(ONE).orElseThrow().vectorFields())
                    .containsExactly(
                            field("audio", 2),
                            field("image", 4).withIndex(L2, IndexParameters.NONE));
        }
    }

    private static VectorField field(String name, int dimension) {
        return new VectorField(
                name, dimension, ElementType.FLOAT32, IndexMode.DEFAULT, IndexParameters.NONE);
    }

    private static Command create(String name, int dimension) {
        return new Command.CreateVectorField(ONE, field(name, dimension));
    }

    private static Command index(String name) {
        return new Command.SetVectorFieldIndex(ONE, name, L2, IndexParameters.NONE);
    }

    private static ClusterImage after(ClusterImage start, Command... commands) {
        ClusterImage image = start;
        for (Command command : commands) {
            for (MetadataRecord record :
                    ((Decision.Accepted) Decision.decide(image, command)).records())
                image = image.apply(record);
        }
        return image;
    }
}
