package io.lynse.tests.simulation;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Checks that divergence is detected within a bounded number of checksum entries. An entry counts only if a divergent member and a correct member reached it at about the same time, so that their checksums could be compared. */
final class FoundInTime {

    private static final int MOST = 8;
    private static final long TOGETHER = World.SECOND / 2;

    private record Summed(long at, boolean right) {}

    private final World world;
    private final Map<Long, Map<SimNode, Summed>> byLsn = new HashMap<>();
    private final Map<SimNode, Integer> missed = new HashMap<>();

    FoundInTime(World world) {
        this.world = world;
    }

    void sums(SimNode node, long lsn, boolean right) {
        Map<SimNode, Summed> here = byLsn.computeIfAbsent(lsn, _ -> new LinkedHashMap<>());
        if (here.put(node, new Summed(world.now(), right)) != null) return; // a repeated checksum after a restart
        if (right) missed.remove(node);
        here.forEach((other, summed) -> {
            if (summed.right == right || world.now() - summed.at > TOGETHER) return;
            SimNode wrong = right ? other : node;
            int entries = missed.merge(wrong, 1, Integer::sum);
            world.counts.missed = Math.max(world.counts.missed, entries);
            if (entries > MOST) throw new Violation("divergence is detected in time", wrong.address + " has been divergent for " + entries + " checksum entries");
        });
    }

    /** Records that the node's corruption is being repaired. */
    void found(SimNode node) {
        missed.remove(node);
    }

    /** Records that the divergence was reported to the operator. */
    void reported() {
        missed.clear();
    }
}
