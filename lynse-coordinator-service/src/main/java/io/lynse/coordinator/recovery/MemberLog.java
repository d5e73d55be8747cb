package io.lynse.coordinator.recovery;

import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;

/**
 * The part of a member's report that shows how current its data is.
 *
 * @param leads whether the member serves as the primary
 * @param seen the highest epoch that the member has seen
 * @param lastEpoch the epoch of its last log entry
 */
record MemberLog(
        NodeId node,
        boolean leads,
        Epoch seen,
        Epoch lastEpoch,
        Lsn last,
        Lsn committed,
        DataIntegrity integrity,
        long largestCollectionId) {

    static MemberLog of(NodeReport report) {
        return new MemberLog(
                report.nodeId(),
                report.canServeAsPrimary(),
                report.seenEpoch(),
                report.lastEpoch(),
                report.lastLsn(),
                report.committedLsn(),
                report.integrity(),
                report.largestCollectionId());
    }

    boolean isIntact() {
        return integrity == DataIntegrity.INTACT;
    }

    boolean hasUsableLog() {
        return isIntact() || integrity == DataIntegrity.CORRUPT;
    }
}
