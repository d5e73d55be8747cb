package io.lynse.shard.metadata;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.DecidedProposal;
import io.lynse.wire.v1.ErrorDetail;
import io.lynse.wire.v1.ProposeReply;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Caches the replies to the latest proposals. Like the image, the cache depends only on the log, so
 * every owner gives a retried proposal the same reply. The retry cache of Ratis is not enough: it
 * expires after a minute, and loses the entries before a Raft snapshot on restart or Raft snapshot
 * installation.
 *
 * <p>Not thread-safe. Only the thread that applies entries uses it.
 */
final class DecidedProposals {

    record Key(ByteString proposer, long proposal) {
        /** Returns a hash that is equal on all owners. The proposer's bytes are random. */
        long entryId() {
            long hash = 0;
            for (byte each : proposer) hash = (hash + each) * 0x9E3779B97F4A7C15L;
            return hash + proposal;
        }
    }

    /**
     * Bounds the encoded replies. Beyond it, a large reply is discarded, but its proposal stays
     * known.
     */
    static final int BYTES_MAX = 8 << 20;

    private static final int SMALL_REPLY_BYTES = 512;
    private static final ErrorDetail DISCARDED =
            ErrorWire.detail(
                    new LynseError.OutcomeUnknown(
                            "the metadata change was decided, but its result is no longer cached"));

    private final int capacity;
    private final SequencedMap<Key, ProposeReply> replies = new LinkedHashMap<>();
    private int bytes;

    /**
     * Creates an empty cache.
     *
     * @param capacity the capacity, which must be equal on all owners, so that no owner applies a
     *     proposal that another treats as a duplicate
     */
    DecidedProposals(int capacity) {
        this.capacity = capacity;
    }

    @Nullable ProposeReply replyTo(Key proposal) {
        return replies.get(proposal);
    }

    void add(Key proposal, ProposeReply reply) {
        replies.put(proposal, reply);
        bytes += reply.getSerializedSize();
        if (replies.size() > capacity)
            bytes -= replies.pollFirstEntry().getValue().getSerializedSize();
        for (var oldest : replies.entrySet()) {
            if (bytes <= BYTES_MAX) break;
            ProposeReply large = oldest.getValue();
            if (large.getSerializedSize() <= SMALL_REPLY_BYTES) continue;
            oldest.setValue(large.toBuilder().setRefused(DISCARDED).build());
            bytes -= large.getSerializedSize() - oldest.getValue().getSerializedSize();
        }
    }

    /** Returns the cached replies, oldest first. */
    List<DecidedProposal> all() {
        return replies.entrySet().stream()
                .map(decided ->
                        DecidedProposal.newBuilder()
                                .setProposerId(decided.getKey().proposer())
                                .setProposalId(decided.getKey().proposal())
                                .setReply(decided.getValue())
                                .build())
                .toList();
    }

    void replace(List<DecidedProposal> proposals) {
        replies.clear();
        bytes = 0;
        for (DecidedProposal proposal : proposals) {
            add(new Key(proposal.getProposerId(), proposal.getProposalId()), proposal.getReply());
        }
    }
}
