package io.lynse.tests.simulation.bugs;

import io.lynse.coordinator.reshard.Step;
import io.lynse.metadata.Durability;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.Simulation;
import io.lynse.tests.simulation.bucket.BucketBug;
import io.lynse.tests.simulation.bucket.BucketSimulation;
import io.lynse.tests.simulation.hosts.HostSimulation;
import io.lynse.tests.simulation.membership.MembershipBug;
import io.lynse.tests.simulation.membership.MembershipSimulation;
import io.lynse.tests.simulation.reshard.ReshardBug;
import io.lynse.tests.simulation.reshard.ReshardSimulation;
import io.lynse.tests.simulation.retention.RetentionBug;
import io.lynse.tests.simulation.retention.RetentionSimulation;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The planted bugs that the simulation must detect, one per protocol rule. A bug that also exists
 * as a switch in the TLA+ model has the same name there (see docs/internals/replication.md).
 */
final class PlantedBugs {

    private PlantedBugs() {}

    /** Factories by name. Each run needs a new instance, because some bugs keep state. */
    static final Map<String, Supplier<PlantedBug>> ALL = new LinkedHashMap<>();

    static {
        ALL.put("ackBeforeFsync", FollowerBugs.AckBeforeFsync::new);
        ALL.put("dropBeforeMarkStale", () -> new PrimaryBugs.StaleOnHope(false));
        ALL.put("unknownIsSuccess", () -> new PrimaryBugs.StaleOnHope(true));
        ALL.put("promoteStale", ClusterBugs.PromoteStale::new);
        ALL.put("applyBeforeCommit", FollowerBugs.ApplyBeforeCommit::new);
        ALL.put("truncateByLsn", PrimaryBugs.TruncateByLsn::new);
        ALL.put("wipeKeepsId", DiskBugs.WipeKeepsId::new);
        ALL.put("bindKeepsState", ClusterBugs.BindKeepsState::new);
        ALL.put("resumeEpoch", FollowerBugs.ResumeEpoch::new);
        ALL.put("noVersion", ClusterBugs.NoVersion::new);
        ALL.put("proposeBeforeCounting", PrimaryBugs.ProposeBeforeCounting::new);
        ALL.put("commitLsnUnmatched", FollowerBugs.CommitLsnUnmatched::new);
        ALL.put("answerRetryFromLog", PrimaryBugs.AnswerRetryFromLog::new);
        ALL.put("forgetWriteId", FollowerBugs.ForgetWriteId::new);
        ALL.put("readBeforeInherited", ReadBugs.ReadBeforeInherited::new);
        ALL.put("noEpochCheck", FollowerBugs.NoEpochCheck::new);
        ALL.put("seenEpochVolatile", FollowerBugs.SeenEpochVolatile::new);
        ALL.put("levelByKnownCommit", PrimaryBugs.LevelByKnownCommit::new);
        ALL.put("truncatePrimaryEnd", PrimaryBugs.TruncatePrimaryEnd::new);
        ALL.put("lateTruncate", FollowerBugs.LateTruncate::new);
        ALL.put("ackUnreconciled", PrimaryBugs.AckUnreconciled::new);
        ALL.put("ackWithoutId", PrimaryBugs.AckWithoutId::new);
        ALL.put("serveBeforeAdopting", PrimaryBugs.ServeBeforeAdopting::new);
        ALL.put("countMetadataSet", PrimaryBugs.CountMetadataSet::new);
        ALL.put("takeoverWithoutCount", ClusterBugs.TakeoverWithoutCount::new);
        ALL.put("noMargin", ClusterBugs.NoMargin::new);
        ALL.put("countFromReply", ClusterBugs.CountFromReply::new);
        ALL.put("noFence", ClusterBugs.NoFence::new);
        ALL.put("loseViewChange", ClusterBugs.LoseViewChange::new);
        ALL.put("slowToLook", ClusterBugs.SlowToLook::new);
        ALL.put("breakerNeverOpens", ClusterBugs.BreakerNeverOpens::new);
        ALL.put("neverGiveUp", ClusterBugs.NeverGiveUp::new);
        ALL.put("retryUnderNewId", ClusterBugs.RetryUnderNewId::new);
        ALL.put("unknownMadeDefinite", ClusterBugs.UnknownMadeDefinite::new);
        ALL.put("installOldFiles", FollowerBugs.InstallOldFiles::new);
        ALL.put(
                "belowMinimum",
                () ->
                        new PrimaryBugs.OtherDurability(
                                configured -> new Durability(configured.synchronous(), 1)));
        ALL.put(
                "waitForNobody",
                () -> new PrimaryBugs.OtherDurability(_ -> new Durability(false, 1)));
        ALL.put("readUnconfirmed", ReadBugs.ReadUnconfirmed::new);
        ALL.put("strongReadUnconfirmed", ReadBugs.StrongReadUnconfirmed::new);
        ALL.put("unconfirmedTooSoon", ReadBugs.UnconfirmedTooSoon::new);
        ALL.put("unconfirmedUntold", ReadBugs.UnconfirmedUntold::new);
        ALL.put("noLeaseWait", ReadLeaseBugs.NoWait::new);
        ALL.put("refusalEndsLease", ReadLeaseBugs.RefusalEndsLease::new);
        ALL.put("noInheritedWait", ReadLeaseBugs.NoInheritedWait::new);
        ALL.put("noWallClock", ReadLeaseBugs.NoWallClock::new);
        ALL.put("ignoreTail", ReadLeaseBugs.IgnoreTail::new);
        ALL.put("cutInDoubtTail", FailoverBugs.CutInDoubtTail::new);
        ALL.put("timeoutIsRefusal", FailoverBugs.TimeoutIsRefusal::new);
        ALL.put("deposedLeadsOn", FailoverBugs.DeposedLeadsOn::new);
        ALL.put("sumAtAnotherLsn", CorruptionBugs.SumAtAnotherLsn::new);
        ALL.put("neverCompared", CorruptionBugs.NeverCompared::new);
        ALL.put("primaryIsRight", CorruptionBugs.PrimaryIsRight::new);
        ALL.put("corruptStaysActive", CorruptionBugs.CorruptStaysActive::new);
        ALL.put("corruptionUnreported", CorruptionBugs.CorruptionUnreported::new);
        ALL.put("countedInBeforeRefilled", CorruptionBugs.CountedInBeforeRefilled::new);
        ALL.put("installCorruptFiles", CorruptionBugs.InstallCorruptFiles::new);
        ALL.put("promoteCorrupt", () -> new CorruptionBugs.CopiesTakenForWhole(false));
        ALL.put("corruptPrimaryStays", () -> new CorruptionBugs.CopiesTakenForWhole(true));
        ALL.put("copyTakesPlace", DiskBugs.CopyTakesPlace::new);
        ALL.put("trustOldDisk", DiskBugs.TrustOldDisk::new);
        ALL.put("retryForce", DiskBugs.RetryForce::new);
        ALL.put("leaseByWallClock", ClusterBugs.LeaseByWallClock::new);
        ALL.put("partIsWhole", ClusterBugs.PartIsWhole::new);
        ALL.put("forceKeepsEpoch", ForcedPromotionBugs.ForceKeepsEpoch::new);
        ALL.put("forceUntold", ForcedPromotionBugs.ForceUntold::new);
        ALL.put("lostPartStays", ForcedPromotionBugs.LostPartStays::new);
        ALL.put("ownAckBeforeFsync", PrimaryBugs.OwnAckBeforeFsync::new);
        ALL.put("aloneNotPromoted", ClusterBugs.AloneNotPromoted::new);
        ALL.put("noWitness", DiskBugs.NoWitness::new);
        ALL.put("noFloor", DiskBugs.NoFloor::new);
        ALL.put("removedBeforeInSync", PlacementBugs.RemovedBeforeInSync::new);
        ALL.put("memberNameReused", PlacementBugs.MemberNameReused::new);
        ALL.put("retiredUnderOldFactor", PlacementBugs.RetiredUnderOldFactor::new);
        ALL.put("minimumStaysAtOne", PlacementBugs.MinimumStaysAtOne::new);
        ALL.put("openWithoutEpoch", GrowthBugs.OpenWithoutEpoch::new);
        ALL.put("queryListsOnce", GrowthBugs.QueryListsOnce::new);
        ALL.put("confirmWithoutWrite", GrowthBugs.ConfirmWithoutWrite::new);
        ALL.put("openGroupFormedAgain", GrowthBugs.OpenGroupFormedAgain::new);
        ALL.put("lostGroupStaysForming", GrowthBugs.LostGroupStaysForming::new);
        ALL.put("leaderSkipsData", IdleBugs.LeaderSkipsData::new);
        ALL.put("slowIdlePoll", IdleBugs.SlowIdlePoll::new);
        ALL.put("digestIgnored", IdleBugs.DigestIgnored::new);
        ALL.put("expireByOwnFile", RetentionBugs.ExpireByOwnFile::new);
        ALL.put("expireByOwnClock", RetentionBugs.ExpireByOwnClock::new);
        ALL.put("stampByOwnClock", RetentionBugs.StampByOwnClock::new);
        ALL.put("stoppedNodesIgnored", RetentionBugs.StoppedNodesIgnored::new);
        ALL.put("drainIgnoresVote", MembershipBugs.DrainIgnoresVote::new);
        ALL.put("seedsOverCache", MembershipBugs.SeedsOverCache::new);
        ALL.put("leaveWithEvents", MembershipBugs.LeaveWithEvents::new);
        ALL.put("placeWithoutSpace", MembershipBugs.PlaceWithoutSpace::new);
        ALL.put("unfencedPublish", BucketBugs.UnfencedPublish::new);
        ALL.put("uploadBeforeInherited", BucketBugs.UploadBeforeInherited::new);
        ALL.put("deleteBeforeCommit", BucketBugs.DeleteBeforeCommit::new);
        ALL.put("deposedPrimarySweeps", BucketBugs.DeposedPrimarySweeps::new);
        ALL.put("sweepWithoutGrace", BucketBugs.SweepWithoutGrace::new);
        ALL.put("sweepIgnoresSuccessor", BucketBugs.SweepIgnoresSuccessor::new);
        ALL.put("drillSupersedesSource", BucketBugs.DrillSupersedesSource::new);
        ALL.put("cloneKeepsClaim", BucketBugs.CloneKeepsClaim::new);
        ALL.put("lostObjectStopsUploads", BucketBugs.LostObjectStopsUploads::new);
        ALL.put("inheritDuringUpload", BucketBugs.InheritDuringUpload::new);
        ALL.put("publishDespiteClaim", BucketBugs.PublishDespiteClaim::new);
        ALL.put("sweepIgnoresLostList", BucketBugs.SweepIgnoresLostList::new);
        ALL.put("sourceNotSealed", ReshardBugs.SourceNotSealed::new);
        ALL.put("noDrain", ReshardBugs.NoDrain::new);
        ALL.put("accessNotFenced", ReshardBugs.AccessNotFenced::new);
        ALL.put("sealBeforeDeduplication", ReshardBugs.SealBeforeDeduplication::new);
        ALL.put("listStartedLate", ReshardBugs.ListStartedLate::new);
        ALL.put("restartIgnored", ReshardBugs.RestartIgnored::new);
        ALL.put("copiesNotFenced", ReshardBugs.CopiesNotFenced::new);
        ALL.put("removalsNotCopied", ReshardBugs.RemovalsNotCopied::new);
        ALL.put("tombstonesNotCopied", ReshardBugs.TombstonesNotCopied::new);
        ALL.put("noRetire", ReshardBugs.NoRetire::new);
        ALL.put("wholeRequestRepeated", ReshardBugs.WholeRequestRepeated::new);
        ALL.put("resendOnEarlyRejection", ReshardBugs.ResendOnEarlyRejection::new);
        ALL.put("retrySkipsSource", ReshardBugs.RetrySkipsSource::new);
        ALL.put(
                "dropBeforeCheckpoints",
                () -> new ReshardBugs.DropBeforeUpload(Step.UploadCheckpoints.class));
        ALL.put("dropBeforeImage", () -> new ReshardBugs.DropBeforeUpload(Step.UploadImage.class));
        ALL.put("backupSpansSwitch", ReshardBugs.BackupSpansSwitch::new);
        ALL.put("cancelAfterRecovery", ReshardBugs.CancelAfterRecovery::new);
        ALL.put("restoreIgnoresSwitch", ReshardBugs.RestoreIgnoresSwitch::new);
        ALL.put("incompleteShardCreatedEmpty", ReshardBugs.IncompleteShardCreatedEmpty::new);
    }

    /** Runs one seed with the named bug, in the simulation that covers the bug. */
    static void run(String name, long seed) {
        PlantedBug bug = Objects.requireNonNull(ALL.get(name)).get();
        if (bug instanceof PlacementBugs.OnHosts) {
            HostSimulation.run(seed, bug, false);
        } else if (bug instanceof IdleBugs.WhileIdle) {
            HostSimulation.runIdle(seed, bug, false);
        } else if (bug instanceof RetentionBug retentionBug) {
            RetentionSimulation.run(seed, retentionBug, false);
        } else if (bug instanceof MembershipBug membershipBug) {
            MembershipSimulation.run(seed, membershipBug, false);
        } else if (bug instanceof BucketBug bucketBug) {
            BucketSimulation.run(seed, bucketBug, false);
        } else if (bug instanceof ReshardBug reshardBug) {
            ReshardSimulation.run(seed, reshardBug, false);
        } else {
            Simulation.run(seed, bug, false);
        }
    }
}
