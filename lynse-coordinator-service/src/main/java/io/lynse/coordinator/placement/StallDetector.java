package io.lynse.coordinator.placement;

import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.coordinator.status.NodeState;
import io.lynse.model.cluster.DataIntegrity;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Finds the members that are broken and are not recovering, by comparing consecutive probe results.
 * {@link MemberTimeouts} measures how long that lasts. Not thread-safe.
 */
final class StallDetector {

    /** How far a member has recovered. Any change is progress. */
    private record Position(long lastLsn, long checkpointBytes) {}

    private final Map<String, Position> positions = new HashMap<>();

    /** Forgets all other members. */
    void retain(Set<String> uris) {
        positions.keySet().retainAll(uris);
    }

    /**
     * Returns whether a member does not respond, blocks a forming group, or needs a repair that has
     * not advanced since the previous call.
     *
     * @param repairable whether the member's primary could bring it in sync now. If not, a new
     *     member would fare no better.
     */
    boolean isStalled(PlacedMember member, NodeStatus status, boolean repairable) {
        NodeReport report = status.report();
        if (report == null) return true;
        // A replacement would delete the data of another cluster or group.
        boolean foreign = status.state() == NodeState.OTHER_CLUSTER || status.isInOtherGroup();
        if (member.blocksForming() && !foreign) return true;
        if (!repairable || foreign || (member.inSync() && member.responsive())) return false;
        RebuildProgress rebuild = report.rebuild();
        if (rebuild != null && !rebuild.problem().isEmpty()) return true;
        // The verification of a large checkpoint takes long, and reports no progress.
        if (rebuild != null && rebuild.phase().equals("verifying")) return false;
        // A member with a corrupt collection still appends to its log.
        long lastLsn = report.integrity() == DataIntegrity.INTACT ? report.lastLsn().value() : 0;
        var position = new Position(lastLsn, rebuild == null ? 0 : rebuild.bytesDone());
        return position.equals(positions.put(member.uri(), position));
    }
}
