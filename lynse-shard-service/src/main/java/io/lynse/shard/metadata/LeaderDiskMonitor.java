package io.lynse.shard.metadata;

import io.lynse.task.PeriodicTask;
import io.lynse.wire.v1.Owner;

import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Transfers Raft leadership when the leader's disk stalls. Ratis commits nothing that is not on the
 * leader's own disk, and the followers keep receiving heartbeats. Without this monitor, nothing
 * would commit until that disk responds.
 */
final class LeaderDiskMonitor implements AutoCloseable {

    static final Duration POLL_INTERVAL = Duration.ofMillis(400);

    private static final Logger log = LoggerFactory.getLogger(LeaderDiskMonitor.class);

    private final RaftServer raft;
    private final OwnerReconfiguration reconfiguration;
    private final PeriodicTask task =
            new PeriodicTask("metadata-disk", POLL_INTERVAL, this::pollAll);
    // Accessed only by the monitor thread.
    private DiskStallDetector stallDetector = DiskStallDetector.INITIAL;

    LeaderDiskMonitor(RaftServer raft, OwnerReconfiguration reconfiguration) {
        this.raft = raft;
        this.reconfiguration = reconfiguration;
        task.start();
    }

    private void pollAll() {
        try {
            for (RaftGroupId group : raft.getGroupIds()) poll(group);
        } catch (IOException | RuntimeException startingOrStopping) {
            stallDetector = DiskStallDetector.INITIAL;
        }
    }

    private void poll(RaftGroupId group) throws IOException {
        RaftServer.Division division = raft.getDivision(group);
        var raftLog = division.getRaftLog();
        stallDetector =
                division.getInfo().isLeader()
                        ? stallDetector.afterPoll(
                                raftLog.getNextIndex() - 1, raftLog.getFlushIndex())
                        : DiskStallDetector.INITIAL;
        if (!stallDetector.isStalled()) return;
        stallDetector = DiskStallDetector.INITIAL;
        List<Owner> others =
                MetadataOwner.owners(division).stream()
                        .filter(owner -> !owner.getNodeId().equals(raft.getId().toString()))
                        .toList();
        if (others.isEmpty()) return;
        log.atWarn()
                .addKeyValue("group", group.getUuid())
                .log("disk is stalled; transferring metadata leadership to another owner");
        // Raft may not report the result until the disk responds. If this owner is still the
        // leader, the monitor tries again.
        var _ = reconfiguration.transferLeadership(group, others);
    }

    @Override
    public void close() {
        task.close();
    }
}
