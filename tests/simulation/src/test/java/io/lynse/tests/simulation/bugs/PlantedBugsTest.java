package io.lynse.tests.simulation.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.tests.oracle.Violation;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

/** Checks that the simulation is effective: each planted bug is detected by a known seed. */
class PlantedBugsTest {

    /** For each bug, a seed that detects it and the invariant that is violated. */
    static final List<Arguments> DETECTING_SEEDS =
            List.of(
                    arguments("ackBeforeFsync", 1, "in-sync members have every acknowledged write"),
                    arguments(
                            "dropBeforeMarkStale",
                            4,
                            "in-sync members have every acknowledged write"),
                    arguments("unknownIsSuccess", 14, "no conflicting commits"),
                    arguments("promoteStale", 1, "a corrupt replica is not promoted"),
                    arguments("applyBeforeCommit", 1, "only committed entries are applied"),
                    arguments("truncateByLsn", 4, "applied prefixes agree"),
                    arguments("wipeKeepsId", 1, "all replicas rejoin the in-sync set"),
                    arguments("bindKeepsState", 9, "in-sync members have every acknowledged write"),
                    arguments("resumeEpoch", 21, "a restarted sole member is promoted again"),
                    arguments("noVersion", 43, "in-sync members have every acknowledged write"),
                    arguments(
                            "proposeBeforeCounting",
                            7,
                            "in-sync members have every acknowledged write"),
                    arguments("commitLsnUnmatched", 4, "applied prefixes agree"),
                    arguments("answerRetryFromLog", 1, "a retry returns the original result"),
                    arguments("forgetWriteId", 351, "a retry returns the original result"),
                    arguments("readBeforeInherited", 18, "a read sees every acknowledged write"),
                    arguments("noEpochCheck", 8, "in-sync members have every acknowledged write"),
                    arguments(
                            "seenEpochVolatile",
                            8,
                            "in-sync members have every acknowledged write"),
                    arguments(
                            "levelByKnownCommit",
                            114,
                            "in-sync members have every acknowledged write"),
                    arguments("truncatePrimaryEnd", 3787, "applied prefixes agree"),
                    arguments("lateTruncate", 933, "in-sync members have every acknowledged write"),
                    arguments(
                            "ackUnreconciled", 1, "in-sync members have every acknowledged write"),
                    arguments("ackWithoutId", 111, "in-sync members have every acknowledged write"),
                    arguments(
                            "serveBeforeAdopting",
                            10,
                            "in-sync members have every acknowledged write"),
                    arguments(
                            "countMetadataSet", 1, "in-sync members have every acknowledged write"),
                    arguments("takeoverWithoutCount", 1, "at most one coordinator is the leader"),
                    arguments("noMargin", 47, "at most one coordinator is the leader"),
                    arguments("countFromReply", 23, "at most one coordinator is the leader"),
                    arguments("noFence", 68, "no command of an earlier lease is accepted"),
                    arguments("loseViewChange", 1, "all replicas rejoin the in-sync set"),
                    arguments("slowToLook", 2, "a dead primary is replaced immediately"),
                    arguments("breakerNeverOpens", 1, "an unresponsive primary is replaced"),
                    arguments("neverGiveUp", 6, "all replicas rejoin the in-sync set"),
                    arguments("retryUnderNewId", 1, "a write is applied at most once"),
                    arguments("unknownMadeDefinite", 6, "a rejected write is never committed"),
                    arguments(
                            "installOldFiles",
                            811,
                            "in-sync members have every acknowledged write"),
                    arguments("belowMinimum", 6, "a commit needs min_active_members"),
                    arguments("waitForNobody", 1, "all replicas rejoin the in-sync set"),
                    arguments("readUnconfirmed", 1, "a read sees every acknowledged write"),
                    arguments("strongReadUnconfirmed", 107, "a read sees every acknowledged write"),
                    arguments(
                            "unconfirmedTooSoon",
                            1,
                            "no unconfirmed read while a failover is possible"),
                    arguments("unconfirmedUntold", 3, "a read sees every acknowledged write"),
                    arguments("noLeaseWait", 104, "a read sees every acknowledged write"),
                    arguments("refusalEndsLease", 17, "a read sees every acknowledged write"),
                    arguments("noInheritedWait", 351, "a read sees every acknowledged write"),
                    arguments("noWallClock", 101, "a read sees every acknowledged write"),
                    arguments("ignoreTail", 1, "a read sees every acknowledged write"),
                    arguments("cutInDoubtTail", 1, "in-sync members have every acknowledged write"),
                    arguments("timeoutIsRefusal", 141, "a rejected write is never committed"),
                    arguments("deposedLeadsOn", 1, "all replicas rejoin the in-sync set"),
                    arguments("sumAtAnotherLsn", 1, "only corrupt data is marked for rebuild"),
                    arguments("neverCompared", 6, "divergence is detected in time"),
                    arguments("primaryIsRight", 7, "only corrupt data is marked for rebuild"),
                    arguments(
                            "corruptStaysActive",
                            2,
                            "in-sync members have every acknowledged write"),
                    arguments("corruptionUnreported", 6, "all replicas rejoin the in-sync set"),
                    arguments(
                            "countedInBeforeRefilled",
                            6,
                            "a corrupt replica does not join the in-sync set"),
                    arguments("installCorruptFiles", 73, "a corrupt snapshot is never installed"),
                    arguments("promoteCorrupt", 1, "a corrupt replica is not promoted"),
                    arguments("corruptPrimaryStays", 223, "all replicas rejoin the in-sync set"),
                    arguments("copyTakesPlace", 5, "all replicas rejoin the in-sync set"),
                    arguments(
                            "trustOldDisk", 125, "a disk that lost committed entries is detected"),
                    arguments("retryForce", 71, "in-sync members have every acknowledged write"),
                    arguments("leaseByWallClock", 15, "at most one coordinator is the leader"),
                    arguments("partIsWhole", 1, "a partial write is always reported"),
                    arguments("forceKeepsEpoch", 3, "one committing primary per epoch"),
                    arguments(
                            "forceUntold",
                            999,
                            "no older epoch commits after a confirmed forced promotion"),
                    arguments("lostPartStays", 53, "all replicas rejoin the in-sync set"),
                    arguments(
                            "ownAckBeforeFsync",
                            1,
                            "in-sync members have every acknowledged write"),
                    arguments("aloneNotPromoted", 21, "replicas are equal"),
                    arguments("noWitness", 41, "a member on an outdated disk is never the primary"),
                    arguments("noFloor", 38, "a member on an outdated disk is never the primary"),
                    arguments("removedBeforeInSync", 5, "no move lowers the in-sync count"),
                    arguments("memberNameReused", 2, "no false rollback is detected"),
                    arguments("retiredUnderOldFactor", 117, "no move lowers the in-sync count"),
                    arguments("minimumStaysAtOne", 8, "placement converges"),
                    arguments(
                            "openWithoutEpoch",
                            9,
                            "a query omits no group with an acknowledged write"),
                    arguments(
                            "queryListsOnce",
                            9,
                            "a query omits no group with an acknowledged write"),
                    arguments(
                            "confirmWithoutWrite",
                            2,
                            "a query omits no group with an acknowledged write"),
                    arguments(
                            "openGroupFormedAgain",
                            3,
                            "a group with an acknowledged write is never formed again"),
                    arguments("lostGroupStaysForming", 42, "placement converges"),
                    arguments("leaderSkipsData", 2, "idle mode does not delay a failover"),
                    arguments("slowIdlePoll", 1, "a fault ends idle mode"),
                    arguments("digestIgnored", 6, "a fault ends idle mode"),
                    arguments("expireByOwnFile", 1, "no event expires early"),
                    arguments("expireByOwnClock", 1, "no event expires early"),
                    arguments("stampByOwnClock", 1, "no event expires early"),
                    arguments(
                            "stoppedNodesIgnored",
                            3,
                            "only a change in all files changes the retention"),
                    arguments("drainIgnoresVote", 18, "the metadata quorum is never lost"),
                    arguments("seedsOverCache", 2, "a node with data can restart"),
                    arguments("leaveWithEvents", 2, "no acknowledged write is lost"),
                    arguments("placeWithoutSpace", 1, "a member is placed only where it fits"),
                    arguments("unfencedPublish", 4, "the restore point never goes back"),
                    arguments("uploadBeforeInherited", 1, "the restore point never goes back"),
                    arguments(
                            "deleteBeforeCommit",
                            1,
                            "every event is in exactly one readable block"),
                    arguments(
                            "deposedPrimarySweeps",
                            1,
                            "a retained manifest restores to a committed state"),
                    arguments(
                            "sweepWithoutGrace",
                            1,
                            "a retained manifest restores to a committed state"),
                    arguments("sweepIgnoresSuccessor", 6, "a backup restores to a committed state"),
                    arguments(
                            "drillSupersedesSource",
                            43,
                            "a restore of the newest state ignores no history"),
                    arguments("cloneKeepsClaim", 8, "no clone replaces a restore point"),
                    arguments("lostObjectStopsUploads", 1, "uploads and sweeps catch up"),
                    arguments(
                            "inheritDuringUpload", 739, "a dropped file is never referenced again"),
                    arguments(
                            "publishDespiteClaim", 12, "a dropped file is never referenced again"),
                    arguments(
                            "sweepIgnoresLostList",
                            44,
                            "a retained manifest restores to a committed state"),
                    arguments("sourceNotSealed", 1, "no write is lost"),
                    arguments("noDrain", 1, "the checksums of both generations match"),
                    arguments("accessNotFenced", 27, "no write is lost"),
                    arguments("sealBeforeDeduplication", 2, "a write is applied at most once"),
                    arguments("listStartedLate", 1, "the checksums of both generations match"),
                    arguments("restartIgnored", 18, "the checksums of both generations match"),
                    arguments("copiesNotFenced", 52, "no write is lost"),
                    arguments("removalsNotCopied", 1, "no deleted row returns"),
                    arguments("tombstonesNotCopied", 1, "no deleted row returns"),
                    arguments("noRetire", 13, "a read sees every acknowledged write"),
                    arguments("wholeRequestRepeated", 1, "a write is applied at most once"),
                    arguments("resendOnEarlyRejection", 4, "a write is applied at most once"),
                    arguments("retrySkipsSource", 1, "a write is applied at most once"),
                    arguments(
                            "dropBeforeCheckpoints",
                            6,
                            "after a restore, the collection accepts writes again"),
                    arguments(
                            "dropBeforeImage",
                            11,
                            "a restore has every write before its reported times"),
                    arguments(
                            "backupSpansSwitch",
                            6,
                            "after a backup, the collection accepts writes again"),
                    arguments(
                            "cancelAfterRecovery",
                            1,
                            "a metadata recovery gives one whole collection"),
                    arguments(
                            "restoreIgnoresSwitch",
                            1,
                            "a restore has every write before its reported times"),
                    arguments(
                            "incompleteShardCreatedEmpty",
                            3,
                            "a restore has every write before its reported times"));

    @Test
    void everyPlantedBugHasASeed() {
        assertThat(DETECTING_SEEDS.stream().map(row -> row.get()[0]))
                .containsExactlyElementsOf(PlantedBugs.ALL.keySet());
    }

    @ParameterizedTest(name = "{0} by seed {1}: {2}")
    @FieldSource("DETECTING_SEEDS")
    void isFound(String bug, int seed, String invariant) {
        assertThatThrownBy(() -> PlantedBugs.run(bug, seed))
                .isInstanceOf(Violation.class)
                .hasMessageStartingWith(invariant + ": ");
    }
}
