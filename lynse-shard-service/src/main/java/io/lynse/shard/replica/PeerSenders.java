package io.lynse.shard.replica;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.storage.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The senders to the other members, one for each. Confined to the member loop. */
final class PeerSenders implements AutoCloseable {

    private final Function<MemberImage, PeerSender> senderFactory;
    private final Map<MemberImage, PeerSender> byMember = new HashMap<>();

    PeerSenders(Function<MemberImage, PeerSender> senderFactory) {
        this.senderFactory = senderFactory;
    }

    void send(MemberImage to, ReplicationMessage message) {
        senderFor(to).send(message);
    }

    void ship(MemberImage to, Fence fence, long stream, Lsn from) {
        senderFor(to).ship(fence, stream, from);
    }

    void stopShipping(MemberImage to) {
        PeerSender sender = byMember.get(to);
        if (sender != null) sender.stopShipping();
    }

    /** See {@link PeerSender#onLogAppended}. */
    void onLogAppended(@Nullable LogFrame entry) {
        for (PeerSender sender : byMember.values()) sender.onLogAppended(entry);
    }

    /** Returns the unreachable members, as a map from address to reason. */
    Map<String, String> failureReasons() {
        var failureReasons = new TreeMap<String, String>();
        byMember.forEach((member, sender) -> {
            String reason = sender.failureReason();
            if (!reason.isEmpty()) failureReasons.put(member.uri(), reason);
        });
        return failureReasons;
    }

    /** Closes the senders to all members that are not in the list. */
    void retainOnly(List<MemberImage> members) {
        byMember.entrySet()
                .removeIf(each -> {
                    if (members.contains(each.getKey())) return false;
                    each.getValue().close();
                    return true;
                });
    }

    private PeerSender senderFor(MemberImage member) {
        return byMember.computeIfAbsent(member, senderFactory);
    }

    @Override
    public void close() {
        byMember.values().forEach(PeerSender::close);
        try {
            for (PeerSender sender : byMember.values()) sender.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
