package io.lynse.tests.simulation.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.Simulation;
import io.lynse.tests.simulation.Violation;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

/** The simulation bites: each planted mistake is found by a seed. */
class PlantedBugsTest {

    /** A seed that finds it, and the rule that it sees broken. */
    static final List<Arguments> FINDERS = List.of(
            arguments("ackBeforeFsync", 1, "active members hold every acknowledged write"),
            arguments("dropBeforeMarkStale", 1, "active members hold every acknowledged write"),
            arguments("unknownIsSuccess", 1, "no conflicting commits"),
            arguments("promoteStale", 1, "a damaged copy is not promoted"),
            arguments("applyBeforeCommit", 1, "only committed entries are applied"),
            arguments("truncateByLsn", 1, "applied prefixes agree"),
            arguments("wipeKeepsId", 1, "members heal"),
            arguments("bindKeepsState", 23, "active members hold every acknowledged write"),
            arguments("resumeEpoch", 21, "a member that is alone is promoted anew"),
            arguments("noVersion", 43, "active members hold every acknowledged write"),
            arguments("proposeBeforeCounting", 7, "active members hold every acknowledged write"),
            arguments("commitLsnUnmatched", 1, "applied prefixes agree"),
            arguments("answerRetryFromLog", 1, "one request, one result"),
            arguments("forgetWriteId", 336, "one request, one result"),
            arguments("readBeforeInherited", 7, "a read sees every acknowledged write"),
            arguments("noEpochCheck", 8, "active members hold every acknowledged write"),
            arguments("seenEpochVolatile", 8, "active members hold every acknowledged write"),
            arguments("levelByKnownCommit", 4, "active members hold every acknowledged write"),
            arguments("truncatePrimaryEnd", 782, "applied prefixes agree"),
            arguments("lateTruncate", 412, "active members hold every acknowledged write"),
            arguments("ackUnreconciled", 6, "active members hold every acknowledged write"),
            arguments("ackWithoutId", 111, "active members hold every acknowledged write"),
            arguments("serveBeforeAdopting", 14, "active members hold every acknowledged write"),
            arguments("countMetadataSet", 42, "active members hold every acknowledged write"),
            arguments("takeoverWithoutCount", 12, "one coordinator leads"),
            arguments("noMargin", 47, "one coordinator leads"),
            arguments("countFromReply", 3, "one coordinator leads"),
            arguments("noFence", 23, "no command of an earlier lease is accepted"),
            arguments("loseViewChange", 1, "members heal"),
            arguments("slowToLook", 4, "a dead primary is replaced at once"),
            arguments("breakerNeverOpens", 1, "a silent primary is replaced"),
            arguments("neverGiveUp", 6, "members heal"),
            arguments("retryUnderNewId", 1, "nothing comes back"),
            arguments("unknownMadeDefinite", 1, "what was refused is never found"),
            arguments("installOldFiles", 277, "active members hold every acknowledged write"),
            arguments("belowMinimum", 6, "a write reaches the least number of members"),
            arguments("waitForNobody", 1, "members heal"),
            arguments("readUnconfirmed", 1, "a read sees every acknowledged write"),
            arguments("strongReadUnconfirmed", 107, "a read sees every acknowledged write"),
            arguments("unconfirmedTooSoon", 1, "a read waits for a promotion that may come"),
            arguments("unconfirmedUntold", 3, "a read sees every acknowledged write"),
            arguments("cutInDoubtTail", 1, "active members hold every acknowledged write"),
            arguments("timeoutIsRefusal", 126, "what was refused is never found"),
            arguments("deposedLeadsOn", 1, "members heal"),
            arguments("sumAtAnotherLsn", 1, "only a damaged copy is given up"),
            arguments("neverCompared", 22, "damage is found"),
            arguments("primaryIsRight", 7, "only a damaged copy is given up"),
            arguments("damagedStaysActive", 6, "active members hold every acknowledged write"),
            arguments("damageUntold", 6, "members heal"),
            arguments("countedInBeforeRefilled", 6, "a damaged copy is not counted in"),
            arguments("installDamagedFiles", 42, "files are what was written"),
            arguments("promoteDamaged", 1, "a damaged copy is not promoted"),
            arguments("damagedPrimaryStays", 63, "members heal"),
            arguments("copyTakesPlace", 5, "members heal"),
            arguments("trustOldDisk", 83, "a disk that lost committed entries is noticed"),
            arguments("retryForce", 135, "active members hold every acknowledged write"),
            arguments("leaseByWallClock", 15, "one coordinator leads"),
            arguments("partIsWhole", 1, "nothing is silently partial"),
            arguments("forceKeepsEpoch", 3, "one committing primary per epoch"),
            arguments("forceUntold", 155, "a forced promotion that all have confirmed is the last word"),
            arguments("lostPartStays", 39, "members heal"),
            arguments("ownAckBeforeFsync", 1, "active members hold every acknowledged write"),
            arguments("aloneNotPromoted", 21, "replicas are equal"),
            arguments("noWitness", 41, "an old disk does not lead"),
            arguments("noFloor", 38, "an old disk does not lead"));

    @Test
    void everyOneIsReplayed() {
        assertThat(FINDERS.stream().map(finder -> finder.get()[0])).containsExactlyElementsOf(PlantedBugs.ALL.keySet());
    }

    @ParameterizedTest(name = "{0} by seed {1}: {2}")
    @FieldSource("FINDERS")
    void isFound(String bug, int seed, String rule) {
        Supplier<PlantedBug> planted = Objects.requireNonNull(PlantedBugs.ALL.get(bug));
        assertThatThrownBy(() -> Simulation.run(seed, planted.get(), false)).isInstanceOf(Violation.class).hasMessageStartingWith(rule + ": ");
    }
}
