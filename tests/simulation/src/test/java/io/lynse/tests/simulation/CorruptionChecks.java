package io.lynse.tests.simulation;

import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.shard.replication.Divergence;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.tests.oracle.Violation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Checks the invariants about corruption, including that there are no false positives. */
final class CorruptionChecks {

    // By the LSN of the checksum entry.
    private final Map<Long, SimRows.RowsChecksum> expectedChecksums = new HashMap<>();
    // The LSNs at which some member had a wrong checksum.
    private final Set<Long> divergentLsns = new HashSet<>();
    private final Set<MemberImage> destroyed = new HashSet<>();
    // By primary: the members whose latest message reported corruption.
    private final Map<String, Set<MemberImage>> reportedCorrupt = new HashMap<>();

    private final DivergenceDetectionCheck detectionCheck;

    CorruptionChecks(World world) {
        detectionCheck = new DivergenceDetectionCheck(world);
    }

    /** Records the correct checksum at a committed checksum entry. */
    void onChecksumCommitted(long lsn, SimRows rows) {
        expectedChecksums.put(lsn, rows.checksum());
    }

    /**
     * Discards the checksums after {@code kept}, because a new history branch overwrites those
     * entries.
     */
    void onBranch(long kept) {
        expectedChecksums.keySet().removeIf(lsn -> lsn > kept);
    }

    /** Records a checksum that a member has computed. */
    void onChecksum(SimNode node, long lsn, SimRows.RowsChecksum checksum) {
        boolean isCorrect = checksum.equals(expectedChecksums.get(lsn));
        if (!isCorrect) divergentLsns.add(lsn);
        detectionCheck.onChecksum(node, lsn, isCorrect);
    }

    void onReport(SimNode node, MemberReport report) {
        Divergence divergence = report.divergence();
        if (divergence != null && !divergentLsns.contains(divergence.lsn().value())) {
            throw new Violation(
                    "only real divergence is reported",
                    node.address + " reports divergence: " + divergence);
        }
        if (divergence != null) detectionCheck.onReported();
    }

    void onMarkedForRebuild(SimNode node, String reason) {
        detectionCheck.onDetected(node);
        if (!node.disk.wasCorrupted()) {
            throw new Violation(
                    "only corrupt data is marked for rebuild", node.address + ": " + reason);
        }
    }

    void onCheckpointInstall(SimNode node, SimDisk checkpoint) {
        destroyed.remove(node.identity());
        detectionCheck.onDetected(node);
        if (checkpoint.hasDetectableCorruption()) {
            throw new Violation(
                    "a corrupt snapshot is never installed",
                    node.address + " installs corrupt files");
        }
    }

    /**
     * Checks a decision to promote a member.
     *
     * @param reportsByUri the members' reports at the time of the decision, by URI
     */
    void onPromotion(
            ShardGroupImage group, MemberImage candidate, Map<String, MemberReport> reportsByUri) {
        DataIntegrity integrity =
                Objects.requireNonNull(reportsByUri.get(candidate.uri())).integrity();
        boolean eligible =
                integrity == DataIntegrity.INTACT
                        || integrity == DataIntegrity.CORRUPT && candidate.equals(group.primary());
        if (!eligible) {
            throw new Violation(
                    "a corrupt replica is not promoted",
                    candidate + " reported its data as " + integrity.text());
        }
    }

    /**
     * Records that a fault destroyed a member's data. The cluster cannot know this until the member
     * restarts and reports it.
     */
    void onDataDestroyed(SimNode node) {
        destroyed.add(node.identity());
    }

    /**
     * Records that a process started on the node.
     *
     * @param integrity the data integrity that the process reports
     */
    void onStart(SimNode node, DataIntegrity integrity) {
        reportedCorrupt.remove(node.address);
        if (integrity == DataIntegrity.INTACT) destroyed.remove(node.identity());
    }

    /**
     * Returns whether a member is exempt from having all writes: a fault destroyed its data, it has
     * reported that or has not restarted yet, and it has not been rebuilt.
     */
    boolean isExempt(MemberImage member) {
        return destroyed.contains(member);
    }

    void onMessage(SimNode node, MemberImage from, ReplicationMessage message) {
        if (node.leading() == null) return;
        if (message instanceof ReplicationMessage.Corrupt) {
            reportedCorrupt.computeIfAbsent(node.address, _ -> new HashSet<>()).add(from);
        } else if (message instanceof ReplicationMessage.Report) {
            reportedCorrupt.computeIfAbsent(node.address, _ -> new HashSet<>()).remove(from);
        }
    }

    void onProposal(SimNode node, Command command) {
        if (command instanceof Command.MarkActive active
                && reportedCorrupt.getOrDefault(node.address, Set.of()).contains(active.member())) {
            throw new Violation(
                    "a corrupt replica does not join the in-sync set",
                    node.address + " proposes " + active);
        }
    }
}
