package io.lynse.tests.simulation;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.membership.PersistentState;

import java.util.List;

/**
 * Injects disk faults. It never destroys the last disk with all committed writes, because no
 * guarantee covers that.
 */
final class DiskFaults {

    /**
     * Restoring a disk takes longer than any probe result or metadata command about the node stays
     * in flight.
     */
    static final long RESTORE_TIME = 5 * World.SECOND;

    private final Simulation simulation;
    private final FaultScheduler faults;
    private final List<SimNode> nodes;

    DiskFaults(Simulation simulation, FaultScheduler faults, List<SimNode> nodes) {
        this.simulation = simulation;
        this.faults = faults;
        this.nodes = nodes;
    }

    void slowDown(SimNode node, long duration) {
        node.slowDisk(true);
        faults.schedule(duration, () -> node.slowDisk(false));
    }

    /**
     * Makes an fsync fail. The disk's content after the previous fsync is then unknown, and the
     * process is restarted later.
     */
    void failFsync(SimNode node, long duration) {
        if (!node.isUp()) return;
        node.failDisk();
        faults.schedule(duration, () -> faults.crash(node));
    }

    /** Replaces the disk with an empty one. */
    void wipe(SimNode node) {
        if (!node.group.hasIntactPeer(node)) return;
        node.crash();
        node.wipe();
        faults.restartLater(node);
    }

    /** What the other members of the group do while a node is restored. */
    enum Others {
        KEEP_RUNNING,
        /** They stay in the in-sync set. */
        STOP_TOGETHER,
        /** They are marked stale before the node stops. */
        STOP_EARLIER
    }

    /** Copies the node's disk now. Later the node stops, and an operator starts it on that copy. */
    void restore(SimNode node, long duration, Others others) {
        if (node.disk.rebuildMark() != null) return;
        SimDisk copy = node.disk.copy();
        if (others != Others.KEEP_RUNNING) {
            faults.schedule(
                    others == Others.STOP_EARLIER ? duration / 2 : duration,
                    () -> stopOthers(node));
        }
        faults.schedule(
                duration,
                () -> {
                    if (!node.isUp()) return;
                    node.crash();
                    int starts = node.starts();
                    faults.schedule(
                            RESTORE_TIME,
                            () -> {
                                if (node.starts() != starts) return;
                                swapIn(node, copy, duration);
                                node.start();
                            });
                });
    }

    private void stopOthers(SimNode node) {
        for (SimNode other : node.group.nodes) {
            if (other != node) {
                faults.crashFor(other, RESTORE_TIME + node.random.between(0, 3 * World.SECOND));
            }
        }
    }

    /**
     * Replaces the disk if the product guarantees detection: another in-sync member has the lost
     * writes, or the floor LSN reveals them.
     */
    private void swapIn(SimNode node, SimDisk copy, long duration) {
        SimDisk current = node.disk;
        // A copy from an earlier epoch has lost its fence, and two old copies can act as each
        // other's witness (docs/internals/replication.md).
        boolean sameFence =
                copy.state.seenEpoch().equals(current.state.seenEpoch())
                        && copy.state.ledEpoch().equals(current.state.ledEpoch());
        if (!copy.node.equals(current.node)
                || !sameFence
                || node.group.nodes.stream().anyMatch(member -> member.disk.isRolledBack())) {
            return;
        }
        boolean hasIntactPeer = node.group.hasIntactPeer(node);
        boolean isPrimary = node.identity().equals(node.group.image().primary());
        boolean belowFloor =
                isPrimary
                        && current.isIntact()
                        && copy.last() < node.group.image().floorLsn().value();
        if (!hasIntactPeer && !belowFloor) return;
        node.replaceDisk(copy, true);
        simulation.world.counts.copiedDisks++;
        if (isPrimary) simulation.world.counts.restoredPrimaries++;
        if (!hasIntactPeer) {
            faults.schedule(
                    World.SECOND + duration / 2, () -> restoreCurrentDisk(node, copy, current));
        }
    }

    /** Restores the current disk, as an operator would while the group is blocked. */
    private void restoreCurrentDisk(SimNode node, SimDisk copy, SimDisk current) {
        if (node.disk != copy
                || !copy.isRolledBack()
                || !node.identity().equals(node.group.image().primary())) {
            return;
        }
        node.crash();
        current.state = copy.state;
        node.replaceDisk(current, false);
        node.start();
    }

    /**
     * Starts the node on a copy of another node's disk, and thus with that node's identity. An
     * operator intervenes later.
     */
    void startOnCopyOf(SimNode node, SimNode from, long duration) {
        // If that identity has run at this address, its disk is an old copy of that member: see
        // restore.
        if (node == from
                || node.hasHeld(from.disk.node)
                || !from.hasOwnDisk()
                || from.disk.rebuildMark() != null
                || !node.group.hasIntactPeer(node)) {
            return;
        }
        NodeId next = node.nextId();
        node.crash();
        node.replaceDisk(from.disk.copy(), false);
        simulation.world.counts.copiedDisks++;
        faults.restartLater(node);
        faults.schedule(
                World.SECOND + duration,
                () -> {
                    if (node.hasOwnDisk()) return; // wiped in the meantime
                    PersistentState.Assignment assignment = node.disk.state.assignment();
                    // Check the current disk, which may be a different copy by now.
                    boolean ofThisGroup =
                            assignment != null && assignment.view().group().equals(node.group.id);
                    MemberImage copy = node.identity();
                    node.crash();
                    if (ofThisGroup) {
                        node.adoptCopy(next);
                    } else {
                        node.wipe();
                    }
                    faults.restartLater(node);
                    if (copy.equals(node.group.image().primary()) && copy.is(from.disk.node))
                        giveNewIdentity(from);
                });
    }

    /**
     * A copy of an empty disk can join a group first, and become its primary. The metadata keeps
     * that identity until a forced promotion, and tells the original to use --adopt-copy.
     */
    private void giveNewIdentity(SimNode original) {
        original.crash();
        original.adoptCopy(original.nextId());
        faults.restartLater(original);
    }
}
