package io.lynse.metadata;

import static io.lynse.metadata.Resharding.Phase.COPYING;
import static io.lynse.metadata.Resharding.Phase.SEALING;
import static io.lynse.metadata.Resharding.Phase.SWITCHED;
import static io.lynse.metadata.Resharding.Phase.UPLOADED;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

class ReshardingRulesTest {
    private static final CollectionId SOURCE = new CollectionId(1);
    private static final CollectionId TARGET = new CollectionId(2);
    private static final CollectionName DOCS = new CollectionName("db", "docs");
    private static final ClusterImage UNCONFIRMED =
            after(
                    ClusterImage.initial(
                            "cluster",
                            8,
                            Durability.DEFAULT,
                            List.of(group("sg0"), group("sg1"), group("sg2"))),
                    new Command.CreateDatabase("db"),
                    new Command.DeclareCollection(
                            DOCS, new CollectionSpec(2, ElementType.FLOAT32, "text", 1), null),
                    new Command.AllocateIds(SOURCE, 100, 0));
    private static final ClusterImage BEFORE =
            after(UNCONFIRMED, new Command.RaiseFormatLevel(FormatLevel.RESHARDING.number()));

    @Test
    void startDeclaresAHiddenGenerationWithANewId() {
        ClusterImage image = in(COPYING);
        assertThat(docs(image).generation()).isEqualTo(docs(BEFORE).generation());
        assertThat(resharding(image).target().id()).isEqualTo(TARGET);
        assertThat(resharding(image).target().table().groups()).hasSize(3);
        assertThat(image.nextCollectionId()).isGreaterThan(TARGET.value());
        assertThat(image.collection(TARGET)).isEmpty();
    }

    @Test
    void startRequiresTheFormatLevel() {
        assertThat(error(UNCONFIRMED, new Command.StartResharding(SOURCE, 3)))
                .isInstanceOf(LynseError.Conflict.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 4})
    void startRejectsTheCurrentNumberOfShardsAndImpossibleOnes(int shards) {
        assertThat(error(BEFORE, new Command.StartResharding(SOURCE, shards)))
                .isInstanceOf(LynseError.InvalidArgument.class);
    }

    @ParameterizedTest
    @EnumSource
    void startIsRejectedWhileTwoGenerationsExist(Phase phase) {
        ClusterImage image = in(phase);
        assertThat(error(image, new Command.StartResharding(docs(image).id(), 2)))
                .isInstanceOf(LynseError.Conflict.class);
    }

    @ParameterizedTest
    @CsvSource({
        "COPYING,    COPYING SEALING CANCELLING SWITCHED",
        "SEALING,    COPYING SEALING CANCELLING SWITCHED",
        "CANCELLING, CANCELLING",
        "SWITCHED,   UPLOADED",
        "UPLOADED,   ''"
    })
    void phaseDecidesWhichPhasesCanFollow(Phase phase, String successors) {
        ClusterImage image = in(phase);
        List<String> accepted =
                Arrays.stream(Phase.values())
                        .filter(next -> accepts(image, advance(image, next)))
                        .map(Phase::name)
                        .toList();
        assertThat(String.join(" ", accepted)).isEqualTo(successors);
    }

    @ParameterizedTest
    @EnumSource(names = {"COPYING", "SEALING", "CANCELLING"})
    void everyStepBeforeTheSwitchFencesEarlierCommands(Phase next) {
        ClusterImage sealing = in(SEALING);
        ClusterImage advanced = after(sealing, advance(sealing, next));
        assertThat(resharding(advanced).version()).isGreaterThan(resharding(sealing).version());
        assertThat(error(advanced, advance(sealing, SWITCHED)))
                .isInstanceOf(LynseError.Conflict.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"COPYING", "SEALING"})
    void afterARecoveryOnlyACheckedReshardingCanBeCancelled(Phase phase) {
        ClusterImage recovered = in(phase).recovered();
        assertThat(error(recovered, advance(recovered, Phase.CANCELLING)))
                .isInstanceOf(LynseError.Conflict.class);
        ClusterImage checked = after(recovered, advance(recovered, COPYING));
        assertThat(accepts(checked, advance(checked, Phase.CANCELLING))).isTrue();
    }

    @Test
    void switchChangesOnlyTheIdAndTheTable() {
        CollectionImage switched = docs(in(SWITCHED));
        Resharding resharding = switched.requireResharding();
        assertThat(switched.generation()).isEqualTo(resharding.target());
        assertThat(switched.in(resharding.source()).withResharding(null)).isEqualTo(docs(BEFORE));
    }

    @ParameterizedTest
    @CsvSource({"CANCELLING, 1", "UPLOADED, 2"})
    void finishKeepsTheCurrentGeneration(Phase phase, long id) {
        CollectionImage finished = docs(after(in(phase), finish(in(phase))));
        assertThat(finished.resharding()).isNull();
        assertThat(finished.id()).isEqualTo(new CollectionId(id));
        assertThat(finished.origin()).isEqualTo(SOURCE);
    }

    @ParameterizedTest
    @EnumSource(names = {"COPYING", "SEALING", "SWITCHED"})
    void finishIsRejectedWhileTheOtherGenerationIsNeeded(Phase phase) {
        assertThat(error(in(phase), finish(in(phase)))).isInstanceOf(LynseError.Conflict.class);
    }

    @Test
    void commandForADroppedCollectionIsRejected() {
        ClusterImage dropped = after(in(SEALING), new Command.DropCollection(DOCS));
        assertThat(error(dropped, advance(in(SEALING), SWITCHED)))
                .isInstanceOf(LynseError.NotFound.class);
    }

    @ParameterizedTest
    @CsvSource({
        "COPYING, false",
        "SEALING, false",
        "CANCELLING, true",
        "SWITCHED, true",
        "UPLOADED, true"
    })
    void indexCannotChangeWhileRowsAreCopied(Phase phase, boolean accepted) {
        ClusterImage image = in(phase);
        assertThat(accepts(image, new Command.SetIndex(docs(image).id(), null, "{}")))
                .isEqualTo(accepted);
    }

    @Test
    void restoreDoesNotSeeASwitchBeforeTheTargetIsUploaded() {
        ClusterImage stored = ReshardingRules.forRestore(in(SWITCHED));
        assertThat(docs(stored)).isEqualTo(docs(in(SEALING)));
        assertThat(stored.metaEpoch()).isEqualTo(in(SWITCHED).metaEpoch());
    }

    @ParameterizedTest
    @EnumSource(names = "SWITCHED", mode = EnumSource.Mode.EXCLUDE)
    void restoreSeesEveryOtherPhase(Phase phase) {
        assertThat(ReshardingRules.forRestore(in(phase))).isEqualTo(in(phase));
    }

    private static ClusterImage in(Phase phase) {
        if (phase == COPYING) return after(BEFORE, new Command.StartResharding(SOURCE, 3));
        ClusterImage previous =
                in(phase == UPLOADED ? SWITCHED : phase == SWITCHED ? SEALING : COPYING);
        return after(previous, advance(previous, phase));
    }

    private static Command advance(ClusterImage image, Phase next) {
        return new Command.AdvanceResharding(SOURCE, resharding(image).version(), next);
    }

    private static Command finish(ClusterImage image) {
        return new Command.FinishResharding(SOURCE, resharding(image).version());
    }

    private static CollectionImage docs(ClusterImage image) {
        return Objects.requireNonNull(image.collection(DOCS));
    }

    private static Resharding resharding(ClusterImage image) {
        return docs(image).requireResharding();
    }

    private static boolean accepts(ClusterImage image, Command command) {
        return Decision.decide(image, command) instanceof Decision.Accepted;
    }

    private static LynseError error(ClusterImage image, Command command) {
        return ((Decision.Rejected) Decision.decide(image, command)).error();
    }

    private static ShardGroupImage group(String name) {
        var primary = new MemberImage("http://" + name + ":1", null);
        return new ShardGroupImage(new ShardGroupId(name), primary, new Epoch(1), 1, List.of());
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
