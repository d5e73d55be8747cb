package io.lynse.model.logs;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The blocks that retention drops or seals in one shard group. Times are in Unix time. Applying it
 * late or twice drops only blocks that have expired.
 *
 * @param arrivedBeforeMillis the cutoff of the streams that match no pattern
 * @param cutoffs the first one that matches a stream applies
 * @param oversize further blocks to drop. The key is a block's first sequence number, and the value
 *     is the arrival of its newest event. A block that has since received a later event is kept.
 * @param sealed the first sequence numbers of the blocks to seal
 */
public record BlockExpiry(
        long arrivedBeforeMillis,
        List<Cutoff> cutoffs,
        Map<Long, Long> oversize,
        Set<Long> sealed) {
    /** Drops the blocks of the matching streams whose newest event arrived before the time. */
    public record Cutoff(StreamPattern pattern, long arrivedBeforeMillis) {
        public Cutoff {
            requireTime(arrivedBeforeMillis);
        }
    }

    public BlockExpiry {
        requireTime(arrivedBeforeMillis);
        cutoffs = List.copyOf(cutoffs);
        oversize = Map.copyOf(oversize);
        sealed = Set.copyOf(sealed);
    }

    private static void requireTime(long millis) {
        if (millis < 0) throw new IllegalArgumentException("arrived_before_millis is out of range");
    }

    public long cutoffMillis(String stream) {
        for (Cutoff cutoff : cutoffs) {
            if (cutoff.pattern.matches(stream)) return cutoff.arrivedBeforeMillis;
        }
        return arrivedBeforeMillis;
    }

    /**
     * Returns whether a block is dropped.
     *
     * @param cutoffMillis the result of {@link #cutoffMillis} for the block's stream
     */
    public boolean drops(long firstSequence, long lastArrivalMillis, long cutoffMillis) {
        return lastArrivalMillis < cutoffMillis
                || lastArrivalMillis <= oversize.getOrDefault(firstSequence, -1L);
    }
}
