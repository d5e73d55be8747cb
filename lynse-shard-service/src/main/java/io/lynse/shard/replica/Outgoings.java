package io.lynse.shard.replica;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The senders to the other members, one for each. Confined to the driver thread. */
final class Outgoings implements AutoCloseable {

    private final Function<MemberImage, Outgoing> begin;
    private final Map<MemberImage, Outgoing> byMember = new HashMap<>();

    Outgoings(Function<MemberImage, Outgoing> begin) {
        this.begin = begin;
    }

    void send(MemberImage to, ReplicationMessage message) {
        to(to).send(message);
    }

    void ship(MemberImage to, Fence fence, long stream, Lsn from) {
        to(to).ship(fence, stream, from);
    }

    void stopShipping(MemberImage to) {
        Outgoing out = byMember.get(to);
        if (out != null) out.stopShipping();
    }

    /** Notifies all senders that the log has grown. */
    void grown() {
        byMember.values().forEach(Outgoing::grown);
    }

    /** Returns the unreachable members, as a map from address to reason. */
    Map<String, String> troubles() {
        var troubles = new TreeMap<String, String>();
        byMember.forEach((member, out) -> {
            String trouble = out.trouble();
            if (!trouble.isEmpty()) troubles.put(member.uri(), trouble);
        });
        return troubles;
    }

    /** Closes the senders to all members that are not in the list. */
    void keepOnly(List<MemberImage> members) {
        byMember.entrySet().removeIf(each -> {
            if (members.contains(each.getKey())) return false;
            each.getValue().close();
            return true;
        });
    }

    private Outgoing to(MemberImage member) {
        return byMember.computeIfAbsent(member, begin);
    }

    @Override
    public void close() {
        byMember.values().forEach(Outgoing::close);
        try {
            for (Outgoing out : byMember.values()) out.join();
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
