package io.lynse.coordinator.shardclient;

import io.grpc.Context;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.QueryControl;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tracks in-flight calls, so that they can be cancelled when no response will come. A hung process
 * keeps its connections open, so its calls would not fail by themselves. Thread-safe.
 */
public final class InFlightCalls {

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    private final Set<InFlight> inFlight = ConcurrentHashMap.newKeySet();
    // The addresses at which a call has succeeded since the last check for stalled nodes.
    private final Set<String> responded = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Thread waiter;

    /** One in-flight call, compared by identity. */
    private static final class InFlight {
        private final Call call;
        private final long startNanos = System.nanoTime();
        private final Context.CancellableContext context = Context.current().withCancellation();
        private volatile boolean reported;

        InFlight(Call call) {
            this.call = call;
        }

        void cancel(String reason) {
            context.cancel(new CancellationException(reason));
        }
    }

    /**
     * Describes a call.
     *
     * @param transport the transport of the call
     * @param longRunning whether the call may take long on a healthy node
     */
    public record Call(
            GroupFence fence, String uri, Transport transport, Needs needs, boolean longRunning) {}

    /** The members that a call needs in order to succeed. */
    public enum Needs {
        /** Another member could serve the call, as for most reads. */
        ANY_MEMBER,
        /** Only the called member can serve the call. */
        THIS_MEMBER,
        /** The call is a write, which needs {@code min_active_members} members. */
        ACTIVE_MEMBERS
    }

    /**
     * Runs the work in a cancellable context. If it is cancelled, its calls fail as if the
     * connection had broken.
     *
     * @param shouldCancel checked once after the call is registered, so that a {@link #cancelIf}
     *     just before registration is not missed
     * @param query also cancels the work
     */
    public <T> T run(
            Call call, Predicate<Call> shouldCancel, QueryControl query, Supplier<T> work) {
        var entry = new InFlight(call);
        Context previous = entry.context.attach();
        inFlight.add(entry);
        Thread waiting = waiter;
        if (waiting != null) LockSupport.unpark(waiting);
        try (var _ = query.onCancel(() -> entry.cancel("the query was cancelled"))) {
            if (shouldCancel.test(call)) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                call.uri()
                                        + " was not called, because it is unresponsive or no longer"
                                        + " the right target",
                                RETRY_AFTER));
            }
            T result = work.get();
            responded.add(call.uri());
            return result;
        } finally {
            inFlight.remove(entry);
            entry.context.detachAndCancel(previous, null);
        }
    }

    /** Blocks until a call is in flight, or the thread is interrupted. Only one thread may wait. */
    public void awaitAny() {
        waiter = Thread.currentThread();
        while (inFlight.isEmpty() && !Thread.currentThread().isInterrupted())
            LockSupport.park(this);
        waiter = null;
    }

    /**
     * Returns the addresses of the nodes that may be hung: a normally short call has been in flight
     * for at least this long, and no call has succeeded since the previous check. Each call is
     * reported once.
     */
    public Set<String> takeStalledNodes(Duration time) {
        long since = System.nanoTime() - time.toNanos();
        var stalled = new HashSet<String>();
        for (InFlight entry : inFlight) {
            if (entry.reported
                    || entry.call.longRunning()
                    || entry.startNanos - since > 0
                    || responded.contains(entry.call.uri())) continue;
            entry.reported = true;
            stalled.add(entry.call.uri());
        }
        responded.clear();
        return stalled;
    }

    /** Cancels the calls that match. */
    public void cancelIf(Predicate<Call> shouldCancel) {
        for (InFlight entry : inFlight) {
            if (shouldCancel.test(entry.call))
                entry.cancel(
                        "the coordinator stopped waiting, because a member is unresponsive or the"
                                + " shard group has changed");
        }
    }
}
