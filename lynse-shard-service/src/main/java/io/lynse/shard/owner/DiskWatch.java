package io.lynse.shard.owner;

import io.lynse.wire.v1.Owner;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers Raft leadership when the leader's disk stalls. Ratis commits nothing that is not on the leader's own disk, and the followers keep receiving heartbeats. Without this monitor, nothing would commit until that disk responds. */
final class DiskWatch implements AutoCloseable {

    static final Duration LOOK = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(DiskWatch.class);

    private final RaftServer raft;
    private final OwnerChanges changes;
    private final Thread watching;
    private volatile boolean closed;
    private DiskPatience patience = DiskPatience.WHOLE; // accessed only by the monitor thread

    DiskWatch(RaftServer raft, OwnerChanges changes) {
        this.raft = raft;
        this.changes = changes;
        this.watching = Thread.ofVirtual().name("metadata-disk").start(this::watch);
    }

    private void watch() {
        try {
            while (!closed) {
                Thread.sleep(LOOK);
                try {
                    for (RaftGroupId group : raft.getGroupIds()) look(group);
                } catch (IOException | RuntimeException again) { // the Raft group is starting or stopping
                    patience = DiskPatience.WHOLE;
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(RaftGroupId group) throws IOException {
        RaftServer.Division division = raft.getDivision(group);
        var entries = division.getRaftLog();
        patience = division.getInfo().isLeader() ? patience.after(entries.getNextIndex() - 1, entries.getFlushIndex()) : DiskPatience.WHOLE;
        if (!patience.isOver()) return;
        patience = DiskPatience.WHOLE;
        List<Owner> others = MetadataOwner.owners(division).stream().filter(owner -> !owner.getNodeId().equals(raft.getId().toString())).toList();
        if (others.isEmpty()) return;
        log.atWarn().addKeyValue("group", group.getUuid()).log("disk is stalled; transferring metadata leadership to another owner");
        // Raft may not report the result until the disk responds. If this owner is still the leader, the monitor tries again.
        var _ = changes.handOver(group, others);
    }

    @Override
    public void close() {
        closed = true;
        watching.interrupt();
    }
}
