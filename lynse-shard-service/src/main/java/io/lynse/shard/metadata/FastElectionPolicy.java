package io.lynse.shard.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Decides whether an owner whose connection the leader refuses starts an election immediately,
 * instead of waiting for the election timeout. It does so only if a quorum is refused as well, so
 * an owner that is merely partitioned from the leader cannot disrupt the group. Only one of the
 * eligible owners starts the election, to avoid a split vote.
 */
final class FastElectionPolicy {

    private FastElectionPolicy() {}

    /** The term and index of the last entry of a log. */
    record LogEnd(long term, long index) implements Comparable<LogEnd> {
        @Override
        public int compareTo(LogEnd other) {
            return Comparator.comparingLong(LogEnd::term)
                    .thenComparingLong(LogEnd::index)
                    .compare(this, other);
        }
    }

    /** Another owner's report on the leader. */
    record PeerReport(boolean missesLeader, LogEnd logEnd) {}

    enum Step {
        /** This owner starts an election now. */
        START_ELECTION,
        /**
         * Another refused owner starts the election, because its log is longer or it wins the tie
         * by node id.
         */
        DEFER_TO_PEER,
        /** Too few owners are refused, so the normal election timeout applies. */
        WAIT
    }

    /**
     * Decides what this owner does.
     *
     * @param owners all owners of the group, including the leader and this one
     * @param reports the reports of the other owners that responded, excluding the leader
     */
    static Step decide(
            String self,
            LogEnd logEnd,
            String leader,
            List<String> owners,
            Map<String, PeerReport> reports) {
        if (!owners.contains(self) || self.equals(leader)) return Step.WAIT;
        List<Map.Entry<String, PeerReport>> agreeing =
                reports.entrySet().stream()
                        .filter(report ->
                                owners.contains(report.getKey())
                                        && report.getValue().missesLeader())
                        .toList();
        if (agreeing.size() + 1 <= owners.size() / 2) return Step.WAIT;
        for (var other : agreeing) {
            int comparison = other.getValue().logEnd().compareTo(logEnd);
            if (comparison > 0 || (comparison == 0 && other.getKey().compareTo(self) < 0)) {
                return Step.DEFER_TO_PEER;
            }
        }
        return Step.START_ELECTION;
    }
}
