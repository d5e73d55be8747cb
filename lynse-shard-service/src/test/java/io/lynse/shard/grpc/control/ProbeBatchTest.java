package io.lynse.shard.grpc.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.lynse.wire.v1.MemberProbe;
import io.lynse.wire.v1.MemberProbeResult;
import io.lynse.wire.v1.ProbeMembersReply;
import io.lynse.wire.v1.ProbeReply;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

class ProbeBatchTest implements StreamObserver<ProbeMembersReply> {
    private final List<List<Integer>> messages = new ArrayList<>();
    private boolean completed;

    @Test
    void hungMemberDoesNotHoldBackTheOthers() {
        var hung = new CompletableFuture<ProbeReply>();
        var prompt = CompletableFuture.completedFuture(ProbeReply.getDefaultInstance());

        ProbeBatch.run(
                Stream.of("a", "hung", "b")
                        .map(name -> MemberProbe.newBuilder().setMember(name).build())
                        .toList(),
                probe -> probe.getMember().equals("hung") ? hung : prompt,
                this);

        assertThat(messages).containsExactly(List.of(0, 2));
        assertThat(completed).isFalse();

        hung.complete(ProbeReply.getDefaultInstance());

        assertThat(messages).containsExactly(List.of(0, 2), List.of(1));
        assertThat(completed).isTrue();
    }

    @Override
    public void onNext(ProbeMembersReply message) {
        messages.add(message.getResultsList().stream().map(MemberProbeResult::getIndex).toList());
    }

    @Override
    public void onError(Throwable failure) {
        throw new AssertionError(failure);
    }

    @Override
    public void onCompleted() {
        completed = true;
    }
}
