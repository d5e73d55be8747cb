package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Objects;

/** Tests when a write may move to the next generation, and to which one. */
class GenerationWriteTest {
    private static final CollectionName DOCS = new CollectionName("db", "docs");
    private static final Command DECLARE =
            new Command.DeclareCollection(
                    DOCS, new CollectionSpec(2, ElementType.FLOAT32, null), null);

    private static final ClusterImage BEFORE =
            apply(
                    ClusterImage.initial(
                            "cluster", 64, Durability.DEFAULT, List.of(group(0), group(1))),
                    new Command.RaiseFormatLevel(FormatLevel.RESHARDING.number()),
                    new Command.CreateDatabase("db"),
                    DECLARE);
    private static final ClusterImage SEALING = advance(start(BEFORE, 1), Phase.SEALING);
    private static final ClusterImage LIFTED = advance(SEALING, Phase.COPYING);
    private static final ClusterImage SWITCHED = advance(SEALING, Phase.SWITCHED);
    private static final ClusterImage FINISHED = finish(SWITCHED);
    private static final ClusterImage SWITCHED_AGAIN = advance(start(FINISHED, 2), Phase.SWITCHED);
    private static final ClusterImage RECREATED =
            apply(SWITCHED, new Command.DropCollection(DOCS), DECLARE);

    private static final GenerationWrite PLAIN = GenerationWrite.first(docs(BEFORE), false);
    private static final GenerationWrite KEYED = GenerationWrite.first(docs(BEFORE), true);
    private static final LynseError SEALED = new LynseError.Sealed(id(BEFORE));
    private static final LynseError MISSING =
            new LynseError.NotFound("collection", id(BEFORE).toString());

    static final List<Arguments> REJECTIONS =
            List.of(
                    arguments("Sealed before the switch", SEALED, SEALING, false),
                    arguments("Sealed with an outdated image", SEALED, BEFORE, false),
                    arguments("NotFound with an outdated image", MISSING, SEALING, false),
                    arguments("Sealed after the switch", SEALED, SWITCHED, true),
                    arguments("NotFound after the source was dropped", MISSING, FINISHED, true),
                    arguments("a cached rejection", WriteAttemptsTest.INVALID, SWITCHED, false),
                    arguments(
                            "a retry outside the window",
                            new LynseError.OutcomeUnknown("window"),
                            SWITCHED,
                            false),
                    arguments(
                            "NotFound after the collection was re-created",
                            MISSING,
                            RECREATED,
                            false));

    @ParameterizedTest(name = "{0}")
    @FieldSource("REJECTIONS")
    void onlyARejectionAfterTheSwitchMovesTheWrite(
            String when, LynseError rejection, ClusterImage imageWhenSent, boolean moves) {
        assertThat(KEYED.movesAfter(rejection, imageWhenSent)).isEqualTo(moves);
    }

    @Test
    void writeMovesAtOnceOnlyIfNoAttemptCanBeInTheLog() {
        assertThat(PLAIN.movesWithoutAttempt(WriteAttempts.FIRST, SWITCHED)).isTrue();
        assertThat(PLAIN.movesWithoutAttempt(WriteAttempts.FIRST, SEALING)).isFalse();
        assertThat(PLAIN.movesWithoutAttempt(WriteAttempts.FIRST, RECREATED)).isFalse();
        assertThat(PLAIN.movesWithoutAttempt(WriteAttempts.FIRST.onUnknownOutcome(), SWITCHED))
                .isFalse();
        assertThat(KEYED.movesWithoutAttempt(WriteAttempts.FIRST, SWITCHED))
                .as("another request may have sent the same key")
                .isFalse();
    }

    @Test
    void keyedWriteStartsAtTheSourceUntilThatIsDropped() {
        assertThat(GenerationWrite.first(docs(SWITCHED), true).collection().generation())
                .isEqualTo(docs(BEFORE).generation());
        assertThat(GenerationWrite.first(docs(SWITCHED), false).collection())
                .isEqualTo(docs(SWITCHED));
        assertThat(GenerationWrite.first(docs(FINISHED), true).collection())
                .isEqualTo(docs(FINISHED));
    }

    @Test
    void keyedWriteSkipsNoGenerationThatStillExists() {
        assertThat(KEYED.successor(SWITCHED).orElseThrow().collection()).isEqualTo(docs(SWITCHED));
        GenerationWrite second = KEYED.successor(SWITCHED_AGAIN).orElseThrow();
        assertThat(second.collection().generation()).isEqualTo(docs(SWITCHED).generation());
        assertThat(second.successor(SWITCHED_AGAIN).orElseThrow().collection())
                .isEqualTo(docs(SWITCHED_AGAIN));
        assertThat(PLAIN.successor(SWITCHED_AGAIN).orElseThrow().collection())
                .isEqualTo(docs(SWITCHED_AGAIN));
        assertThat(second.successor(BEFORE)).as("a write never moves back").isEmpty();
    }

    @Test
    void switchIsNoDrop() {
        assertThat(PLAIN.isDropped(MISSING, FINISHED)).isFalse();
        assertThat(PLAIN.isDropped(MISSING, RECREATED)).isTrue();
        assertThat(docs(FINISHED).info().id()).isEqualTo(docs(BEFORE).info().id());
        assertThat(docs(FINISHED).info().generation()).isEqualTo(id(FINISHED));
    }

    @Test
    void sealedWriteIsRetriedAndKeepsAnUnknownOutcome() {
        var epoch = new Epoch(1);
        assertThat(WriteAttempts.FIRST.onUnknownOutcome().onApplyFailed(SEALED, epoch))
                .isEqualTo(new WriteAttempts.Verdict.Retry(new WriteAttempts(true, epoch, SEALED)));
        assertThat(PLAIN.awaitsNewerImage(SEALED, SEALING)).isTrue();
        assertThat(PLAIN.awaitsNewerImage(SEALED, LIFTED))
                .as("the source is opened after the image has changed")
                .isFalse();
    }

    private static ClusterImage start(ClusterImage image, int shards) {
        return apply(image, new Command.StartResharding(id(image), shards));
    }

    private static ClusterImage advance(ClusterImage image, Phase next) {
        CollectionImage docs = docs(image);
        return apply(
                image,
                new Command.AdvanceResharding(
                        docs.origin(), docs.requireResharding().version(), next));
    }

    private static ClusterImage finish(ClusterImage switched) {
        ClusterImage uploaded = advance(switched, Phase.UPLOADED);
        CollectionImage docs = docs(uploaded);
        return apply(
                uploaded,
                new Command.FinishResharding(docs.origin(), docs.requireResharding().version()));
    }

    private static ClusterImage apply(ClusterImage before, Command... commands) {
        ClusterImage image = before;
        for (Command command : commands) {
            var accepted = (Decision.Accepted) Decision.decide(image, command);
            for (MetadataRecord record : accepted.records()) image = image.apply(record);
        }
        return image;
    }

    private static CollectionImage docs(ClusterImage image) {
        return Objects.requireNonNull(image.collection(DOCS));
    }

    private static CollectionId id(ClusterImage image) {
        return docs(image).id();
    }

    private static ShardGroupImage group(int number) {
        var primary = new MemberImage("http://127.0.0.1:" + (7000 + number), null);
        return new ShardGroupImage(
                new ShardGroupId("sg" + number), primary, new Epoch(1), 1, List.of());
    }
}
