package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.wire.ChangeWire;
import io.lynse.model.collection.CollectionId;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.ProposeReply;

import org.junit.jupiter.api.Test;

import java.util.List;

class DecidedProposalsTest {
    @Test
    void largeRepliesAreDiscardedButTheirProposalsStayKnown() {
        var decided = new DecidedProposals(4096);
        ProposeReply small = reply(10);
        ProposeReply large = reply(256 << 10);
        decided.add(key(0), small);
        for (int proposal = 1; proposal <= 100; proposal++) decided.add(key(proposal), large);

        List<ProposeReply> replies = decided.all().stream().map(each -> each.getReply()).toList();
        assertThat(replies).hasSize(101).startsWith(small).endsWith(large);
        assertThat(replies.stream().mapToInt(ProposeReply::getSerializedSize).sum())
                .isLessThanOrEqualTo(DecidedProposals.BYTES_MAX);
        assertThat(ErrorWire.error(replies.get(1).getRefused()))
                .isInstanceOf(LynseError.OutcomeUnknown.class);
    }

    private static DecidedProposals.Key key(long proposal) {
        return new DecidedProposals.Key(ByteString.EMPTY, proposal);
    }

    private static ProposeReply reply(int bytes) {
        var change = new MetadataRecord.DescriptionUpdated(new CollectionId(1), "x".repeat(bytes));
        return ProposeReply.newBuilder().setAccepted(ChangeWire.changes(List.of(change))).build();
    }
}
