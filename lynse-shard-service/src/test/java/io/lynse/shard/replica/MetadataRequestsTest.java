package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class MetadataRequestsTest {

    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final MemberImage MEMBER = new MemberImage("http://a", new NodeId("a"));
    private static final Epoch EPOCH = new Epoch(1);

    @Test
    void slowProposalIsRepeatedOnlyIfItsOutcomeIsUnknown() {
        var calls = new ArrayList<CompletableFuture<ShardGroupImage>>();
        GroupMetadata metadata =
                (_, _, _, _) -> {
                    calls.add(new CompletableFuture<>());
                    return calls.getLast();
                };
        var requests = new MetadataRequests(metadata, Runnable::run, _ -> {});
        var proposal = new Command.MarkActive(GROUP, MEMBER, EPOCH, 1);

        requests.submit(GROUP, proposal);
        requests.submit(GROUP, proposal);
        calls.getLast().completeExceptionally(new IllegalStateException("timed out"));
        assertThat(calls).hasSize(2);

        requests.submit(GROUP, proposal);
        calls.getLast().complete(new ShardGroupImage(GROUP, MEMBER, EPOCH, 2, List.of()));
        assertThat(calls).hasSize(2);
    }
}
