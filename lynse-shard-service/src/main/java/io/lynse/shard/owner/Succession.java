package io.lynse.shard.owner;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Decides whether an owner whose connection the leader refuses starts an election immediately, instead of waiting for the election timeout. It does so only if a quorum is refused as well, so an owner that is merely partitioned from the leader cannot disrupt the group. Only one of the eligible owners starts the election, to avoid a split vote. */
final class Succession {

    private Succession() {}

    /** The term and index of the last entry of a log. */
    record End(long term, long index) implements Comparable<End> {
        @Override
        public int compareTo(End other) {
            return Comparator.comparingLong(End::term).thenComparingLong(End::index).compare(this, other);
        }
    }

    /** Another owner's report on the leader. */
    record Word(boolean missesLeader, End end) {}

    enum Step {
        /** This owner starts an election now. */
        STAND,
        /** Another refused owner starts the election, because its log is longer or it wins the tie by node id. */
        LEAVE_TO_ANOTHER,
        /** Too few owners are refused, so the normal election timeout applies. */
        WAIT
    }

    /**
     * Decides what this owner does.
     *
     * @param owners all owners of the group, including the leader and this one
     * @param words the reports of the other owners that responded, excluding the leader
     */
    static Step decide(String self, End end, String leader, List<String> owners, Map<String, Word> words) {
        if (!owners.contains(self) || self.equals(leader)) return Step.WAIT;
        List<Map.Entry<String, Word>> agreeing =
                words.entrySet().stream().filter(word -> owners.contains(word.getKey()) && word.getValue().missesLeader()).toList();
        if (agreeing.size() + 1 <= owners.size() / 2) return Step.WAIT;
        for (var other : agreeing) {
            int longer = other.getValue().end().compareTo(end);
            if (longer > 0 || (longer == 0 && other.getKey().compareTo(self) < 0)) return Step.LEAVE_TO_ANOTHER;
        }
        return Step.STAND;
    }
}
