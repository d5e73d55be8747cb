package io.lynse.shard.grpc.control;

import io.grpc.stub.StreamObserver;
import io.lynse.memory.MemoryPool;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.MemoryWire;
import io.lynse.wire.v1.MemberProbe;
import io.lynse.wire.v1.MemberProbeResult;
import io.lynse.wire.v1.ProbeMembersReply;
import io.lynse.wire.v1.ProbeReply;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Serves one {@code ProbeMembers} call. Prompt results share one message. A late result is sent
 * when it is ready, and the call's deadline ends the wait for a hung member.
 */
final class ProbeBatch {
    /** The longest time for which a slow member delays the results of the others. */
    private static final long LINGER_MILLIS = 20;

    private final StreamObserver<ProbeMembersReply> call;
    private final CountDownLatch pending;

    // Guarded by this.
    private final ProbeMembersReply.Builder unsent =
            ProbeMembersReply.newBuilder()
                    .addAllMemory(MemoryWire.reports(MemoryPool.ofThisProcess().usage()));
    private boolean lingering = true;

    private ProbeBatch(StreamObserver<ProbeMembersReply> call, int size) {
        this.call = call;
        pending = new CountDownLatch(size);
    }

    /**
     * Starts the probes, and returns when the first message is sent.
     *
     * @param start must not block
     */
    static void run(
            List<MemberProbe> probes,
            Function<MemberProbe, CompletableFuture<ProbeReply>> start,
            StreamObserver<ProbeMembersReply> call) {
        var batch = new ProbeBatch(call, probes.size());
        for (int i = 0; i < probes.size(); i++) {
            int index = i;
            var _ =
                    CompletableFuture.completedFuture(probes.get(index))
                            .thenCompose(start)
                            .whenComplete(
                                    (reply, failure) -> batch.add(result(index, reply, failure)));
        }
        try {
            var _ = batch.pending.await(LINGER_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        batch.flush();
    }

    private static MemberProbeResult result(
            int index, ProbeReply reply, @Nullable Throwable failure) {
        var result = MemberProbeResult.newBuilder().setIndex(index);
        if (failure == null) return result.setReply(reply).build();
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        return result.setFailure(Replies.error(cause == null ? failure : cause).message()).build();
    }

    private synchronized void add(MemberProbeResult result) {
        unsent.addResults(result);
        pending.countDown();
        if (!lingering) flush();
    }

    private synchronized void flush() {
        lingering = false;
        call.onNext(unsent.build());
        unsent.clear();
        if (pending.getCount() == 0) call.onCompleted();
    }
}
