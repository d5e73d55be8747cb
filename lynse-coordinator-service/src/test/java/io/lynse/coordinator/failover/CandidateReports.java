package io.lynse.coordinator.failover;

import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

/** Creates the reports of members that report only the last LSN of their log. */
final class CandidateReports {
    private CandidateReports() {}

    /** Returns the report of a member that is not shutting down, and whose disk is not full. */
    static CandidateReport of(
            boolean isServingPrimary,
            Epoch seenEpoch,
            Epoch ledEpoch,
            Lsn lastLsn,
            boolean lostPrimary,
            DataIntegrity integrity,
            String problem) {
        return new CandidateReport(
                isServingPrimary,
                seenEpoch,
                ledEpoch,
                logUpTo(lastLsn),
                lostPrimary,
                integrity,
                false,
                false,
                problem);
    }

    static LogReport logUpTo(Lsn last) {
        return new LogReport(Epoch.NONE, last, Lsn.NONE, false);
    }
}
