package io.lynse.coordinator.failover;

import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.Role;

import java.time.Duration;

/**
 * The latest status of a healthy member, reported after it received the group's current assignment.
 *
 * @param isServingPrimary whether the member is serving as the primary in the group's current epoch
 * @param seenEpoch the highest epoch that the member has seen
 * @param ledEpoch the highest epoch in which the member has been the primary
 * @param log the state of its log
 * @param lostPrimary whether the member has lost contact with its primary: no message for the
 *     detection time, or a refused connection
 * @param integrity the integrity of its data
 * @param draining whether it is shutting down
 * @param diskFull whether it rejects writes because its disk is full
 * @param problem why it cannot serve as the primary, for operators; empty if there is no problem
 */
public record CandidateReport(
        boolean isServingPrimary,
        Epoch seenEpoch,
        Epoch ledEpoch,
        LogReport log,
        boolean lostPrimary,
        DataIntegrity integrity,
        boolean draining,
        boolean diskFull,
        String problem) {

    private static final int REPLICA_STALL_DIVISOR = 3;

    /**
     * Converts a probe response. A member with a stalled disk cannot commit and its durable state
     * is unknown, so it is treated as if an fsync had failed.
     *
     * @param detectionTime the time after which an unresponsive primary, or a primary's stalled
     *     disk, counts as failed
     */
    public static CandidateReport of(NodeReport report, Epoch groupEpoch, Duration detectionTime) {
        boolean isPrimary = report.role() == Role.PRIMARY;
        boolean isServingPrimary =
                report.canServeAsPrimary() && isPrimary && report.seenEpoch().equals(groupEpoch);
        boolean lostPrimary =
                report.primaryRefusedConnection()
                        || report.sinceLastPrimaryContact().compareTo(detectionTime) >= 0;
        // Replicas get a shorter limit. Members may share a disk and are probed at different times,
        // and a replica on the same stalled disk must not be promoted.
        boolean diskStalled =
                report.diskStall()
                                .compareTo(
                                        isPrimary
                                                ? detectionTime
                                                : detectionTime.dividedBy(REPLICA_STALL_DIVISOR))
                        >= 0;
        var log =
                new LogReport(
                        report.lastEpoch(),
                        report.lastLsn(),
                        report.committedLsn(),
                        report.unverified());
        boolean uncertain = diskStalled && report.integrity() == DataIntegrity.INTACT;
        return new CandidateReport(
                isServingPrimary && !uncertain,
                report.seenEpoch(),
                report.ledEpoch(),
                log,
                lostPrimary,
                uncertain ? DataIntegrity.UNCERTAIN : report.integrity(),
                report.draining(),
                report.diskFull(),
                uncertain
                        ? "log I/O has been stalled for " + report.diskStall().toSeconds() + " s"
                        : report.problem());
    }

    public Lsn lastLsn() {
        return log.last();
    }

    public boolean isIntact() {
        return integrity == DataIntegrity.INTACT;
    }

    /**
     * Returns whether the member needs a later epoch to be the primary: it already served this
     * epoch before a restart, or it has seen a later one.
     */
    boolean needsNewEpoch(Epoch epoch) {
        return ledEpoch.compareTo(epoch) >= 0 || seenEpoch.compareTo(epoch) > 0;
    }
}
