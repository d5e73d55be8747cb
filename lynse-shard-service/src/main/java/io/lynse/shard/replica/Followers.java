package io.lynse.shard.replica;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.storage.apply.ReplicatedLog;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Registers the followers for which the primary's log must retain entries. Confined to the driver thread. */
final class Followers {

    private final ReplicatedLog log;
    private final Set<NodeId> registered = new HashSet<>();
    private Epoch leading = Epoch.NONE;

    Followers(ReplicatedLog log) {
        this.log = log;
    }

    /** Registers a member to which a stream was started or entries were sent. */
    void register(MemberImage member) {
        NodeId node = member.nodeId();
        if (node != null && registered.add(node)) log.register(node);
    }

    /** Records that the member has the log up to this LSN on disk, reconciled in the current epoch. */
    void confirmed(MemberImage member, Lsn durable) {
        NodeId node = member.nodeId();
        if (node != null && registered.contains(node)) log.confirmed(node, durable);
    }

    /** Unregisters nodes that have left the group. They send no more confirmations, so the log would otherwise grow to its retention limit. */
    void keepOnly(List<MemberImage> members) {
        registered.removeIf(node -> {
            if (members.stream().anyMatch(member -> member.is(node))) return false;
            log.forget(node);
            return true;
        });
    }

    /** Unregisters all followers when the epoch changes, because their confirmations were valid only in the old epoch. */
    void under(Epoch led) {
        if (led.equals(leading)) return;
        leading = led;
        registered.forEach(log::forget);
        registered.clear();
    }
}
