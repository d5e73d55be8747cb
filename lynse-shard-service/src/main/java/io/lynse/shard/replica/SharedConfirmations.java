package io.lynse.shard.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.RequestResult;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Lets concurrent reads on a replica share one confirmation, so that the primary answers about one
 * request per round trip, whatever the rate of reads.
 *
 * <p>A read never joins a request that has been sent, because a write may have been acknowledged
 * since. It joins the next request, which is sent when the current one ends. Thread-safe.
 */
final class SharedConfirmations {

    /** A request that is unanswered for this long may be lost, so a new read sends the next one. */
    private static final long OVERDUE_NANOS = Duration.ofMillis(50).toNanos();

    /** Sends a request, and completes the future with its result. It must not block. */
    interface Sender extends Consumer<CompletableFuture<RequestResult>> {}

    private record Request(Fence fence, Sender sender, CompletableFuture<RequestResult> result) {}

    private final LongSupplier nanos;

    @GuardedBy("this")
    private @Nullable Request sent;

    @GuardedBy("this")
    private long sentAtNanos;

    @GuardedBy("this")
    private @Nullable Request next;

    SharedConfirmations(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns the result of a request with this fence that is sent after this call has begun. */
    synchronized CompletableFuture<RequestResult> confirm(Fence fence, Sender sender) {
        if (next != null && !next.fence.equals(fence)) sendNext();
        Request joined =
                next != null ? next : new Request(fence, sender, new CompletableFuture<>());
        next = joined;
        if (sent == null || nanos.getAsLong() - sentAtNanos >= OVERDUE_NANOS) sendNext();
        return joined.result;
    }

    @GuardedBy("this")
    private void sendNext() {
        Request request = next;
        sent = request;
        next = null;
        if (request == null) return;
        sentAtNanos = nanos.getAsLong();
        var _ = request.result.whenComplete((_, _) -> onEnded(request));
        request.sender.accept(request.result);
    }

    private synchronized void onEnded(Request request) {
        if (request.equals(sent)) sendNext();
    }
}
