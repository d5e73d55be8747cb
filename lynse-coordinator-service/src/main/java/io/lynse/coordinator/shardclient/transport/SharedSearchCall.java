package io.lynse.coordinator.shardclient.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.lynse.wire.MultiplexLimits;
import io.lynse.wire.v1.NumberedSearch;
import io.lynse.wire.v1.NumberedSearchResult;
import io.lynse.wire.v1.SearchRequest;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One {@code MultiplexSearch} call, which starts with its first search. The listener methods run on
 * a transport thread and must not block. Thread-safe.
 */
final class SharedSearchCall extends ClientCall.Listener<NumberedSearchResult> {
    private final ClientCall<NumberedSearch, NumberedSearchResult> call;
    private final Map<Integer, CompletableFuture<NumberedSearchResult>> pending =
            new ConcurrentHashMap<>();

    @GuardedBy("this")
    private int sent;

    @GuardedBy("this")
    private boolean accepting = true;

    SharedSearchCall(ClientCall<NumberedSearch, NumberedSearchResult> call) {
        this.call = call;
    }

    /**
     * Sends a search.
     *
     * @return the result, which fails with a {@link StatusException} if the call ends first; or
     *     null if the call accepts no more searches
     */
    synchronized @Nullable CompletableFuture<NumberedSearchResult> send(SearchRequest request) {
        if (!accepting) return null;
        int number = sent++;
        var result = new CompletableFuture<NumberedSearchResult>();
        pending.put(number, result);
        if (number == 0) {
            call.start(this, new Metadata());
            call.request(MultiplexLimits.SEARCHES_MAX);
        }
        call.sendMessage(NumberedSearch.newBuilder().setNumber(number).setRequest(request).build());
        if (sent == MultiplexLimits.SEARCHES_MAX) stopAccepting();
        return result;
    }

    /** Lets the call end as soon as the searches that were sent have their results. */
    synchronized void stopAccepting() {
        if (!accepting) return;
        accepting = false;
        if (sent > 0) call.halfClose();
    }

    /**
     * Cancels the call if the member still runs a search whose caller has left. The protocol cannot
     * cancel a single search, so the other unfinished searches get a result without an outcome, and
     * are repeated on calls of their own.
     */
    synchronized void cancelIfAbandoned() {
        if (pending.values().stream().noneMatch(CompletableFuture::isCompletedExceptionally))
            return;
        accepting = false;
        pending.values()
                .forEach(other -> other.complete(NumberedSearchResult.getDefaultInstance()));
        pending.clear();
        call.cancel("a search was cancelled", null);
    }

    @Override
    public void onMessage(NumberedSearchResult result) {
        CompletableFuture<NumberedSearchResult> waiting = pending.remove(result.getNumber());
        if (waiting != null) waiting.complete(result);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        synchronized (this) {
            accepting = false;
        }
        if (pending.isEmpty()) return;
        StatusException failure =
                status.isOk()
                        ? Status.INTERNAL
                                .withDescription("the call ended without a search result")
                                .asException()
                        : status.asException(trailers);
        pending.values().forEach(waiting -> waiting.completeExceptionally(failure));
    }
}
