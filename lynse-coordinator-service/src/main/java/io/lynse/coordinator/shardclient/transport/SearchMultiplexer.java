package io.lynse.coordinator.shardclient.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusException;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.ScanWire;
import io.lynse.wire.v1.NumberedSearchResult;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.ShardGrpc;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends small searches to one member over shared gRPC calls. A call of its own costs a search an
 * HTTP/2 stream, headers, trailers, two deadline timers and several thread hand-offs. On a shared
 * call, a search costs one message in each direction, and never waits for another search.
 *
 * <p>Searches share a call if their deadlines fall into the same {@link #WINDOW}. The call's
 * deadline is the start of that window, so a search needs no timer, and times out at most one
 * window early. A call also accepts searches for only one window. No call therefore stays open to
 * delay a node's shutdown or to keep a replaced connection in use.
 *
 * <p>This class is thread-safe.
 */
final class SearchMultiplexer {
    private static final Duration WINDOW = Duration.ofMillis(100);

    /** A shorter timeout would lose too much of its time to the window. */
    private static final Duration TIMEOUT_MIN = WINDOW.multipliedBy(20);

    /** A search for more hits is likely to exceed the size limit of a reply, and to run twice. */
    private static final int HITS_MAX = 100;

    private static final int REQUEST_BYTES_MAX = 64 << 10;

    /** The time after which a node without the call is tried again, in case it was upgraded. */
    private static final Duration UNSUPPORTED_RETRY = Duration.ofMinutes(1);

    private final Supplier<Channel> channel;
    private final Executor afterWindow;
    private final Map<Long, SharedSearchCall> callsByWindow = new ConcurrentHashMap<>();
    private volatile Deadline unsupportedUntil = Deadline.after(Duration.ZERO);

    /**
     * Creates the multiplexer.
     *
     * @param channel returns the channel for each new call
     */
    SearchMultiplexer(Supplier<Channel> channel) {
        this(
                channel,
                CompletableFuture.delayedExecutor(
                        WINDOW.toNanos(), TimeUnit.NANOSECONDS, Thread::startVirtualThread));
    }

    /** Creates a multiplexer whose calls stop accepting searches when {@code afterWindow} runs. */
    SearchMultiplexer(Supplier<Channel> channel, Executor afterWindow) {
        this.channel = channel;
        this.afterWindow = afterWindow;
    }

    /**
     * Runs a search. If its query or the current gRPC context is cancelled, only this search fails.
     *
     * @return the reply, or empty if the search needs a call of its own
     * @throws LynseException the member's error for this search
     * @throws StatusException if the shared call fails, or this search is cancelled
     */
    Optional<SearchReply> search(SearchRequest request, Deadline deadline)
            throws StatusException, InterruptedException {
        if (deadline.remainingNanos() < TIMEOUT_MIN.toNanos()
                || request.getOptions().getK() > HITS_MAX
                || request.getSerializedSize() > REQUEST_BYTES_MAX
                || deadline.control().profile() != null
                || !unsupportedUntil.passed()) {
            return Optional.empty();
        }
        NumberedSearchResult result;
        try {
            result = await(send(request, deadline), deadline);
        } catch (StatusException failed) {
            if (failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED) throw failed;
            unsupportedUntil = Deadline.after(UNSUPPORTED_RETRY);
            return Optional.empty();
        }
        if (result.hasScans())
            deadline.control().addUnindexedScans(ScanWire.decode(result.getScans()));
        return switch (result.getOutcomeCase()) {
            case REPLY -> Optional.of(result.getReply());
            case ERROR -> throw new LynseException(ErrorWire.error(result.getError()));
            case TOO_LARGE, OUTCOME_NOT_SET -> Optional.empty();
        };
    }

    private record SentSearch(
            SharedSearchCall call, CompletableFuture<NumberedSearchResult> result) {}

    private SentSearch send(SearchRequest request, Deadline deadline) {
        long window = deadline.atNanos() - Math.floorMod(deadline.atNanos(), WINDOW.toNanos());
        while (true) {
            SharedSearchCall call =
                    callsByWindow.computeIfAbsent(
                            window, _ -> newCall(window, new Deadline(window, deadline.clock())));
            CompletableFuture<NumberedSearchResult> result = call.send(request);
            if (result != null) return new SentSearch(call, result);
            callsByWindow.remove(window, call);
        }
    }

    private SharedSearchCall newCall(long window, Deadline deadline) {
        CallOptions options =
                CallOptions.DEFAULT
                        .withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS)
                        .withExecutor(Runnable::run);
        // The call must outlive the context of its first search.
        Context previous = Context.ROOT.attach();
        try {
            var call =
                    new SharedSearchCall(
                            channel.get().newCall(ShardGrpc.getMultiplexSearchMethod(), options));
            afterWindow.execute(() -> {
                callsByWindow.remove(window, call);
                call.stopAccepting();
            });
            return call;
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    private NumberedSearchResult await(SentSearch search, Deadline deadline)
            throws StatusException, InterruptedException {
        Context context = Context.current();
        Context.CancellationListener cancel = _ -> cancel(search);
        context.addListener(cancel, Runnable::run);
        try (var _ = deadline.control().onCancel(() -> cancel(search))) {
            return search.result.get();
        } catch (ExecutionException failed) {
            throw Status.fromThrowable(failed).asException(Status.trailersFromThrowable(failed));
        } finally {
            context.removeListener(cancel);
        }
    }

    /** Waits for one window before it cancels the call, so that the short searches can finish. */
    private void cancel(SentSearch search) {
        Status cancelled = Status.CANCELLED.withDescription("the search was cancelled");
        if (search.result.completeExceptionally(cancelled.asException()))
            afterWindow.execute(search.call::cancelIfAbandoned);
    }
}
