package io.lynse.tests.simulation;

import io.lynse.tests.oracle.Violation;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks that divergence is detected within a bounded number of checksum entries. An entry counts
 * only if a divergent member and a correct member reached it at about the same time, so that their
 * checksums could be compared.
 */
final class DivergenceDetectionCheck {

    private static final int MISSED_ENTRIES_MAX = 8;
    private static final long COMPARISON_WINDOW = World.SECOND / 2;

    private record ChecksumEvent(long at, boolean correct) {}

    private final World world;
    private final Map<Long, Map<SimNode, ChecksumEvent>> byLsn = new HashMap<>();
    private final Map<SimNode, Integer> missed = new HashMap<>();

    DivergenceDetectionCheck(World world) {
        this.world = world;
    }

    void onChecksum(SimNode node, long lsn, boolean correct) {
        Map<SimNode, ChecksumEvent> events = byLsn.computeIfAbsent(lsn, _ -> new LinkedHashMap<>());
        // A repeated checksum after a restart.
        if (events.put(node, new ChecksumEvent(world.now(), correct)) != null) return;
        if (correct) missed.remove(node);
        events.forEach((other, event) -> {
            if (event.correct == correct || world.now() - event.at > COMPARISON_WINDOW) {
                return;
            }
            SimNode divergent = correct ? other : node;
            int entries = missed.merge(divergent, 1, Integer::sum);
            world.counts.maxMissedChecksums = Math.max(world.counts.maxMissedChecksums, entries);
            if (entries > MISSED_ENTRIES_MAX) {
                throw new Violation(
                        "divergence is detected in time",
                        divergent.address
                                + " has been divergent for "
                                + entries
                                + " checksum entries");
            }
        });
    }

    /** Records that the node's corruption is being repaired. */
    void onDetected(SimNode node) {
        missed.remove(node);
    }

    /** Records that the divergence was reported to the operator. */
    void onReported() {
        missed.clear();
    }
}
