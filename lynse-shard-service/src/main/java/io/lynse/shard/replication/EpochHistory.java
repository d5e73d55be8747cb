package io.lynse.shard.replication;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.storage.log.EpochEnd;

import java.util.ArrayList;
import java.util.List;

/**
 * The last LSN that each epoch wrote to a log, in ascending order. The pair (epoch, LSN) identifies
 * an entry and all entries before it. Two logs that share an epoch are therefore identical up to
 * the lower of their end LSNs for that epoch.
 */
public record EpochHistory(List<EpochEnd> ends) {

    public static final EpochHistory EMPTY = new EpochHistory(List.of());

    public EpochHistory {
        ends = List.copyOf(ends);
        for (int i = 1; i < ends.size(); i++) {
            if (ends.get(i - 1).epoch().compareTo(ends.get(i).epoch()) >= 0
                    || ends.get(i - 1).last().compareTo(ends.get(i).last()) >= 0) {
                throw new IllegalArgumentException(
                        "Epochs and their end LSNs must be strictly ascending: " + ends);
            }
        }
    }

    /** Returns the last LSN of the log, or {@link Lsn#NONE} if the log is empty. */
    public Lsn last() {
        return ends.isEmpty() ? Lsn.NONE : ends.getLast().last();
    }

    public Epoch lastEpoch() {
        return ends.isEmpty() ? Epoch.NONE : ends.getLast().epoch();
    }

    /**
     * Returns this history with one entry appended.
     *
     * @throws IllegalArgumentException if the LSN is not the next one, or the epoch is lower than
     *     the last epoch
     */
    EpochHistory withEntry(Epoch epoch, Lsn lsn) {
        if (!lsn.equals(last().next()) || epoch.compareTo(lastEpoch()) < 0) {
            throw new IllegalArgumentException(
                    "entry " + lsn + " of epoch " + epoch + " does not follow " + ends);
        }
        var longer = new ArrayList<>(ends);
        if (epoch.equals(lastEpoch())) longer.removeLast();
        longer.add(new EpochEnd(epoch, lsn));
        return new EpochHistory(longer);
    }

    /** Returns this history without the entries after {@code keep}. */
    EpochHistory truncatedTo(Lsn keep) {
        var shorter = new ArrayList<EpochEnd>();
        Lsn before = Lsn.NONE;
        for (EpochEnd end : ends) {
            if (before.compareTo(keep) >= 0) break;
            shorter.add(new EpochEnd(end.epoch(), min(end.last(), keep)));
            before = end.last();
        }
        return new EpochHistory(shorter);
    }

    /**
     * Returns the last LSN that a follower's log shares with the primary's: the lower of the two
     * end LSNs of their last common epoch (rule 4). Both ends are needed, because the follower may
     * have left that epoch earlier or later than the primary.
     */
    static Lsn lastSharedLsn(EpochHistory follower, EpochHistory primary) {
        for (EpochEnd primaryEnd : primary.ends().reversed()) {
            for (EpochEnd followerEnd : follower.ends()) {
                if (followerEnd.epoch().equals(primaryEnd.epoch())) {
                    return min(followerEnd.last(), primaryEnd.last());
                }
            }
        }
        return Lsn.NONE;
    }

    static Lsn min(Lsn a, Lsn b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    static Lsn max(Lsn a, Lsn b) {
        return a.compareTo(b) > 0 ? a : b;
    }
}
