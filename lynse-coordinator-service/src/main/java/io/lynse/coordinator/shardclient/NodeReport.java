package io.lynse.coordinator.shardclient;

import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.model.Role;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.Unreached;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node says of itself when it is probed.
 *
 * @param release      version of its software
 * @param clusterId    empty: it never joined one
 * @param group        of that cluster; empty as well
 * @param canLead      whether it writes in its view's epoch, now
 * @param role         {@code standalone}, {@code primary}, {@code replica}
 * @param largestStamp clock of the largest order stamp stored
 * @param largestCollectionId of the collections stored; 0: there are none
 * @param copy         what it knows of its own copy
 * @param primarySilence since it last heard the primary of its epoch, or could have; of a primary zero
 * @param primaryRefuses whether nobody listened at that primary's address since
 * @param draining     whether it is being stopped
 * @param diskSilence  for how long its log has waited for the disk, at that moment
 * @param diskFull     whether it refuses writes for want of space
 * @param trouble      why it cannot lead, for people; empty: nothing
 * @param files        null: none are taken
 * @param compared     null: it leads nobody
 * @param unreached    why other members of its group are not reached from there, by their addresses
 * @param staleCalls   that it has refused since its start, because their caller knew an earlier primary only
 * @param lastEpoch    the epoch of its last log entry; none if the log is empty or the node's version does not report it
 * @param unverified   since it started, the node has neither led nor caught up with a primary
 */
public record NodeReport(
        NodeId nodeId,
        String release,
        String clusterId,
        String group,
        Epoch seenEpoch,
        Epoch ledEpoch,
        boolean canLead,
        Role role,
        Lsn lastLsn,
        Lsn committedLsn,
        long largestStamp,
        long largestCollectionId,
        CopyState copy,
        Duration primarySilence,
        boolean primaryRefuses,
        boolean draining,
        Duration diskSilence,
        boolean diskFull,
        String trouble,
        @Nullable FilesTaken files,
        @Nullable ComparedRows compared,
        Map<String, String> unreached,
        long staleCalls,
        Epoch lastEpoch,
        boolean unverified) {

    public NodeReport {
        unreached = Map.copyOf(unreached);
    }

    static NodeReport of(ProbeReply reply) {
        return new NodeReport(
                new NodeId(reply.getNodeId()),
                reply.getVersion(),
                reply.getClusterId(),
                reply.getGroup(),
                new Epoch(reply.getSeenEpoch()),
                new Epoch(reply.getLedEpoch()),
                reply.getCanLead(),
                Role.parse(reply.getRole()),
                new Lsn(reply.getLastLsn()),
                new Lsn(reply.getCommittedLsn()),
                reply.getLargestStamp(),
                reply.getLargestCollectionId(),
                CopyState.named(reply.getCopy()),
                Duration.ofMillis(reply.getPrimarySilentMillis()),
                reply.getPrimaryRefuses(),
                reply.getDraining(),
                Duration.ofMillis(reply.getDiskSilentMillis()),
                reply.getDiskFull(),
                reply.getTrouble(),
                reply.hasFiles() ? FilesTaken.of(reply.getFiles()) : null,
                reply.hasCompared() ? ComparedRows.of(reply.getCompared()) : null,
                reply.getUnreachedList().stream().collect(Collectors.toMap(Unreached::getUri, Unreached::getReason, (_, later) -> later)),
                reply.getStaleCalls(),
                new Epoch(reply.getLastEpoch()),
                reply.getUnverified());
    }
}
