package io.lynse.shard.metadata;

import io.lynse.wire.v1.OwnerReport;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects that this owner was removed from the Raft group without being notified. A quorum is
 * enough to remove an owner, which then receives no more messages. Its Raft server shuts down when
 * the others reject its vote requests. That is expected, and is not a failure that a restart would
 * fix.
 */
final class RemovalDetector {

    private final OwnerPeers peers;
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile boolean removed;

    RemovalDetector(OwnerPeers peers) {
        this.peers = peers;
    }

    boolean removed() {
        return removed;
    }

    /** Resets the detector when this node is added again. */
    void reset() {
        removed = false;
    }

    /** Queries the known owners in the background. At most one round runs at a time. */
    void checkAsync(OwnerReport local) {
        if (removed || !checking.compareAndSet(false, true)) return;
        Thread.ofVirtual()
                .name("metadata-dismissal")
                .start(() -> {
                    try {
                        check(local);
                    } finally {
                        checking.set(false);
                    }
                });
    }

    /** Queries the known owners, and waits for their replies. */
    void check(OwnerReport local) {
        if (peers.query(local).values().stream()
                .anyMatch(remote -> remote.isPresent() && confirmsRemoval(remote.get(), local))) {
            removed = true;
        }
    }

    private static boolean confirmsRemoval(OwnerReport remote, OwnerReport local) {
        return remote.getGroupId().equals(local.getGroupId())
                && !remote.getClosed()
                && remote.hasLeader()
                && remote.getTerm() >= local.getTerm()
                && remote.getOwnersList().stream()
                        .noneMatch(other -> other.getNodeId().equals(local.getNodeId()));
    }
}
