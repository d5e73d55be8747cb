package io.lynse.coordinator.shardclient;

import io.grpc.Context;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Tracks in-flight calls, so that they can be cancelled when no response will come. A hung process keeps its connections open, so its calls would not fail by themselves. Thread-safe. */
public final class OpenCalls {

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final Set<Open> open = ConcurrentHashMap.newKeySet();

    /** One in-flight call, compared by identity. */
    private static final class Open {
        private final Call call;
        private final long begun = System.nanoTime();
        private final Context.CancellableContext context = Context.current().withCancellation();

        Open(Call call) {
            this.call = call;
        }
    }

    /**
     * Describes a call.
     *
     * @param by the transport of the call
     * @param replaceable whether another node could serve the call, as for most reads
     */
    public record Call(GroupFence fence, String uri, Transport by, boolean replaceable) {}

    /**
     * Runs the work in a cancellable context. If it is cancelled, its calls fail as if the connection had broken.
     *
     * @param hopeless checked once after the call is registered, so that a {@link #giveUp} just before registration is not missed
     */
    public <T> T run(Call call, Predicate<Call> hopeless, Supplier<T> work) {
        var under = new Open(call);
        Context before = under.context.attach();
        open.add(under);
        try {
            if (hopeless.test(call)) throw new LynseException(new LynseError.Unavailable(call.uri() + " was not called, because it is unresponsive or no longer the right target", RETRY_AFTER));
            return work.get();
        } finally {
            open.remove(under);
            under.context.detachAndCancel(before, null);
        }
    }

    /** Returns the addresses of the nodes that have a call in flight for at least this long. */
    public Set<String> waitedFor(Duration time) {
        long since = System.nanoTime() - time.toNanos();
        return open.stream().filter(under -> under.begun - since <= 0).map(under -> under.call.uri()).collect(Collectors.toSet());
    }

    /** Cancels the calls that match. */
    public void giveUp(Predicate<Call> hopeless) {
        for (Open under : open) {
            if (hopeless.test(under.call)) under.context.cancel(null);
        }
    }
}
