package io.lynse.shard.owner;

import io.lynse.wire.v1.OwnerReport;
import java.util.concurrent.atomic.AtomicBoolean;

/** Detects that this owner was removed from the Raft group without being notified. A quorum is enough to remove an owner, which then receives no more messages. Its Raft server shuts down when the others reject its vote requests. That is expected, and is not a failure that a restart would fix. */
final class Dismissal {

    private final OtherOwners others;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile boolean known;

    Dismissal(OtherOwners others) {
        this.others = others;
    }

    boolean known() {
        return known;
    }

    /** Resets the detector when this node is added again. */
    void forget() {
        known = false;
    }

    /** Queries the known owners in the background. At most one round runs at a time. */
    void ask(OwnerReport here) {
        if (known || !asking.compareAndSet(false, true)) return;
        Thread.ofVirtual().name("metadata-dismissal").start(() -> {
            try {
                if (others.ask(here).values().stream().anyMatch(there -> there.isPresent() && saysSo(there.get(), here))) known = true;
            } finally {
                asking.set(false);
            }
        });
    }

    private static boolean saysSo(OwnerReport there, OwnerReport here) {
        return there.getGroupId().equals(here.getGroupId()) && !there.getClosed() && there.hasLeader() && there.getTerm() >= here.getTerm()
                && there.getOwnersList().stream().noneMatch(other -> other.getNodeId().equals(here.getNodeId()));
    }
}
